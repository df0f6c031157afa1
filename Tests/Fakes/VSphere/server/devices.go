package main

import (
	"bytes"
	"fmt"
	"reflect"

	"github.com/vmware/govmomi/object"
	"github.com/vmware/govmomi/simulator"
	"github.com/vmware/govmomi/vim25/types"
	"github.com/vmware/govmomi/vim25/xml"
)

// controllerUnit is the unit that a SCSI controller itself takes on its bus.
const controllerUnit = 7

type deviceList = object.VirtualDeviceList

func copyDevices(devices deviceList) deviceList {
	data, _ := xml.Marshal(types.VirtualHardware{Device: devices})
	decoder := xml.NewDecoder(bytes.NewReader(data))
	decoder.TypeFunc = types.TypeFunc()
	var copied types.VirtualHardware
	if err := decoder.Decode(&copied); err != nil {
		panic(err)
	}
	return copied.Device
}

func disks(devices deviceList) (all []*types.VirtualDisk) {
	for _, device := range devices {
		if disk, ok := device.(*types.VirtualDisk); ok {
			all = append(all, disk)
		}
	}
	return all
}

func backingOf(disk *types.VirtualDisk) *types.VirtualDiskFlatVer2BackingInfo {
	backing, _ := disk.Backing.(*types.VirtualDiskFlatVer2BackingInfo)
	return backing
}

func fileOf(disk *types.VirtualDisk) file {
	name, _ := parseFile(&datacenter.Self, backingOf(disk).FileName)
	return name
}

// bind makes a device show what its file says.
func bind(disk *types.VirtualDisk, name file) fault {
	content, failure := name.readDisk()
	backing := backingOf(disk)
	backing.FileName, backing.Datastore, backing.Uuid, backing.ThinProvisioned = name.String(), &store.Self, content.UUID, &content.Thin
	disk.CapacityInKB, disk.CapacityInBytes = content.CapacityKB, content.CapacityKB<<10
	return failure
}

func invalidDevice(reason string) fault {
	return &types.InvalidDeviceSpec{InvalidVmConfig: types.InvalidVmConfig{Property: reason}}
}

// changeDevices applies all the changes or none.
func changeDevices(vm *machine, changes []types.BaseVirtualDeviceConfigSpec) fault {
	devices := copyDevices(vm.Config.Hardware.Device)
	var doomed []file
	for index, change := range changes {
		spec := change.GetVirtualDeviceConfigSpec()
		present := devices.FindByKey(spec.Device.GetVirtualDevice().Key)
		disk, isDisk := spec.Device.(*types.VirtualDisk)
		card, isCard := spec.Device.(types.BaseVirtualEthernetCard)
		var failure fault
		switch {
		case spec.Operation == "add" && isDisk && spec.FileOperation == "":
			failure = attachDisk(vm, devices, disk)
			devices = append(devices, disk)
		case spec.Operation != "add" && reflect.TypeOf(present) != reflect.TypeOf(spec.Device):
			failure = invalidDevice("no device has this key and type")
		case spec.Operation == "remove":
			devices = devices.Select(func(device types.BaseVirtualDevice) bool { return device != present })
			if isDisk && spec.FileOperation == "destroy" {
				doomed = append(doomed, fileOf(present.(*types.VirtualDisk)))
			}
		case spec.Operation == "edit" && isDisk && spec.FileOperation == "":
			failure = growDisk(present.(*types.VirtualDisk), disk)
		case spec.Operation == "edit" && isCard:
			failure = editCard(present.(types.BaseVirtualEthernetCard).GetVirtualEthernetCard(), card.GetVirtualEthernetCard())
		default:
			failure = invalidDevice("the simulator does not support this change")
		}
		if invalid, ok := failure.(*types.InvalidDeviceSpec); ok {
			invalid.DeviceIndex = int32(index)
		}
		if failure != nil {
			return failure
		}
	}
	vm.Config.Hardware.Device = devices
	for _, disk := range disks(devices) {
		if content, failure := fileOf(disk).readDisk(); failure == nil && content.CapacityKB < disk.CapacityInKB {
			content.CapacityKB = disk.CapacityInKB
			fileOf(disk).writeDisk(content)
		}
	}
	for _, name := range doomed {
		deleteDisk(&datacenter.Self, name.String())
	}
	return nil
}

func attachDisk(vm *machine, devices deviceList, disk *types.VirtualDisk) fault {
	if _, ok := devices.FindByKey(disk.ControllerKey).(types.BaseVirtualSCSIController); !ok {
		return invalidDevice("controllerKey")
	}
	if unit := disk.UnitNumber; unit == nil || *unit < 0 || *unit > 15 || *unit == controllerUnit {
		return invalidDevice("unitNumber")
	}
	if backingOf(disk) == nil {
		return invalidDevice("backing")
	}
	name, failure := parseFile(&datacenter.Self, backingOf(disk).FileName)
	if failure != nil {
		return failure
	}
	for _, other := range disks(devices) {
		if other.ControllerKey == disk.ControllerKey && *other.UnitNumber == *disk.UnitNumber {
			return invalidDevice("unitNumber is taken")
		}
		if fileOf(other) == name {
			return invalidDevice("the file is attached already")
		}
	}
	if failure := name.lock(vm); failure != nil && running(vm) {
		return failure
	}
	disk.Key = 2000 + *disk.UnitNumber
	disk.DeviceInfo = &types.Description{Label: fmt.Sprint("Hard disk ", len(disks(devices))+1), Summary: name.String()}
	return bind(disk, name)
}

// growDisk takes whichever of the two capacities differs from the present one.
func growDisk(disk, wanted *types.VirtualDisk) fault {
	if backingOf(wanted) == nil || fileOf(wanted) != fileOf(disk) {
		return invalidDevice("an edit must repeat the backing")
	}
	if wanted.ControllerKey != disk.ControllerKey || !reflect.DeepEqual(wanted.UnitNumber, disk.UnitNumber) {
		return invalidDevice("an edit must repeat controllerKey and unitNumber")
	}
	capacity := wanted.CapacityInKB
	if inBytes := wanted.CapacityInBytes; inBytes != 0 && inBytes != disk.CapacityInBytes {
		if capacity != 0 && capacity != disk.CapacityInKB && capacity != inBytes>>10 {
			return invalidDevice("capacityInKB and capacityInBytes disagree")
		}
		capacity = inBytes >> 10
	}
	if capacity < disk.CapacityInKB {
		return invalidDevice("a disk cannot shrink")
	}
	disk.CapacityInKB, disk.CapacityInBytes = capacity, capacity<<10
	return nil
}

func editCard(card, wanted *types.VirtualEthernetCard) fault {
	if networkName(wanted) == "" {
		return invalidDevice("backing names no network")
	}
	card.Backing = wanted.Backing
	if wanted.Connectable != nil {
		card.Connectable = wanted.Connectable
	}
	return nil
}

// networkName is empty if the card's backing matches no network.
func networkName(card *types.VirtualEthernetCard) string {
	switch backing := card.Backing.(type) {
	case *types.VirtualEthernetCardNetworkBackingInfo:
		if network := simulator.Map.FindByName(backing.DeviceName, datacenter.Network); network != nil && network.Reference().Type == "Network" {
			return backing.DeviceName
		}
	case *types.VirtualEthernetCardDistributedVirtualPortBackingInfo:
		key := reference{Type: "DistributedVirtualPortgroup", Value: backing.Port.PortgroupKey}
		if group, ok := simulator.Map.Get(key).(*simulator.DistributedVirtualPortgroup); ok {
			if simulator.Map.Get(*group.Config.DistributedVirtualSwitch).(*simulator.DistributedVirtualSwitch).Uuid == backing.Port.SwitchUuid {
				return group.Name
			}
		}
	}
	return ""
}
