// SPDX-License-Identifier: Apache-2.0
// The manager's interface is made of these types.
@_exported public import EtcdRecords

@_exported public import struct NodeAPI.AnnouncedVolume
@_exported public import struct NodeAPI.VolumeAnnouncement
