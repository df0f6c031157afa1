// SPDX-License-Identifier: Apache-2.0

// These are part of this module for those who import only it.
@_exported public import EtcdRecords

@_exported public import struct NodeAPI.AnnouncedVolume
@_exported public import struct NodeAPI.VolumeAnnouncement

/// The former name of ``PendingBackup``.
@available(*, deprecated, renamed: "PendingBackup")
public typealias BackupErrand = PendingBackup

/// The former name of ``EtcdVersionCache``.
@available(*, deprecated, renamed: "EtcdVersionCache")
public typealias EtcdPrograms = EtcdVersionCache

/// The former name of ``MemberObservation``.
@available(*, deprecated, renamed: "MemberObservation")
public typealias LocalSight = MemberObservation

/// The former name of ``RiskyAction``.
@available(*, deprecated, renamed: "RiskyAction")
public typealias RiskyAct = RiskyAction

/// The former name of ``DisplacedData``.
@available(*, deprecated, renamed: "DisplacedData")
public typealias SetAside = DisplacedData
