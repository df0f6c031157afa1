// SPDX-License-Identifier: Apache-2.0

/// What follows from the way in which a cloud's machines are launched.
///
/// Specs, agents and commands ask for one of these traits, and never which way it is. The defaults suit a cloud without
/// groups, in which an update launches each machine under a name that follows from the spec.
package struct Launching: Sendable {
    /// Only the choice of the CLI's launcher asks for this.
    package enum Way: Sendable {
        case onThisHost, byGroups, withTickets, byEnrollment
    }

    /// Who says which machines a group has.
    package enum Roster: Sendable {
        case spec, cloud, enrollment
    }

    package let way: Way
    package private(set) var roster = Roster.spec
    /// Whether a machine that is missing gets launched, from an image and with user-data, without an operator who provides it.
    package private(set) var providesMachines = true
    /// Whether a machine's disks, and so its local volumes, come and go with it.
    package private(set) var providesDisks = true
    /// Whether a group launches a machine's successor by itself, and grows and shrinks between its two sizes.
    package private(set) var launchesSuccessors = false
    /// Whether each machine keeps an address of the operator's network for good.
    package private(set) var keepsAddresses = false
    /// Whether the machines are containers of this host, which starts them, and whose store they share without a policy.
    package private(set) var sharesThisHost = false
    /// Whether an update gives each machine a ticket, and no credentials with which it could call its cloud.
    package private(set) var issuesTickets = false
    /// Whether kopslite can run a command on a machine; if not, a machine that needs one is replaced.
    package private(set) var entersMachines = false
    /// Whether `toolbox console` works.
    package private(set) var showsConsoles = false
    /// How many successors a rolling update launches ahead of a drain, unless the spec says.
    package private(set) var defaultSurge = 0
    /// That of a group whose spec names none; `nil` if each machine brings its own.
    package private(set) var architecture: Architecture? = .amd64

    /// Whether the spec names each machine, so that one with any other name is surplus.
    package var namesMachines: Bool { roster == .spec }

    /// An update starts each machine on this host, and puts its keys into its file system.
    fileprivate static let onThisHost = Self(
        way: .onThisHost,
        sharesThisHost: true,
        entersMachines: true,
        showsConsoles: true,
        architecture: .current
    )
    /// Groups of the cloud launch machines, and name them.
    fileprivate static let byGroups = Self(
        way: .byGroups,
        roster: .cloud,
        launchesSuccessors: true,
        showsConsoles: true,
        defaultSurge: 1
    )
    /// An update launches each machine, with a ticket in its user-data.
    fileprivate static let withTickets = Self(way: .withTickets, issuesTickets: true, defaultSurge: 1)
    /// An operator enrolls machines that exist already.
    fileprivate static let byEnrollment = Self(
        way: .byEnrollment,
        roster: .enrollment,
        providesMachines: false,
        providesDisks: false,
        keepsAddresses: true,
        entersMachines: true,
        architecture: nil
    )
}

extension CloudFacts {
    /// The stored ``Launch`` has one case for two of the four ways.
    package var launching: Launching {
        switch launch {
        case .byName: keys == .joinDocument ? .withTickets : .onThisHost
        case .byGroup: .byGroups
        case .enrolled: .byEnrollment
        }
    }
}
