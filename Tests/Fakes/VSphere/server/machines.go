package main

import (
	"fmt"
	"os"
	"path"
	"time"

	"github.com/google/uuid"
	"github.com/vmware/govmomi/simulator"
	"github.com/vmware/govmomi/vim25/types"
)

var cardsMade int

func running(vm *machine) bool {
	return vm.Runtime.PowerState == types.VirtualMachinePowerStatePoweredOn
}

func homeOf(vm *machine) file {
	home, _ := parseFile(&datacenter.Self, path.Dir(vm.Config.Files.VmPathName))
	return home
}

// createMachine adds the devices that a new machine lacks, with new disk files and MAC addresses.
func createMachine(
	ctx *simulator.Context, folder *simulator.Folder, pool reference, config types.VirtualMachineConfigSpec, devices deviceList,
) (*machine, fault) {
	home := file(config.Name)
	for suffix := 1; home.exists(); suffix++ {
		home = file(fmt.Sprintf("%s_%d", config.Name, suffix))
	}
	config.Files = &types.VirtualMachineFileInfo{VmPathName: home.child(config.Name + ".vmx").String()}
	config.Uuid, config.InstanceUuid = uuid.New().String(), uuid.New().String()
	created, failure := outcome(folder.CreateVMTask(ctx, &types.CreateVM_Task{Config: config, Pool: pool}))
	if failure != nil {
		return nil, failure
	}
	vm := simulator.Map.Get(created.(reference)).(*machine)
	vm.Config.ExtraConfig = nil
	for index, disk := range disks(devices) {
		name := home.child(config.Name + ".vmdk")
		if index > 0 {
			name = home.child(fmt.Sprintf("%s_%d.vmdk", config.Name, index))
		}
		name.createDisk(disk.CapacityInKB, true)
		bind(disk, name)
	}
	for _, device := range devices {
		if card, ok := device.(types.BaseVirtualEthernetCard); ok {
			cardsMade++
			card.GetVirtualEthernetCard().AddressType = "assigned"
			card.GetVirtualEthernetCard().MacAddress = fmt.Sprintf("00:50:56:80:%02x:%02x", byte(cardsMade>>8), byte(cardsMade))
		}
		if deviceList(vm.Config.Hardware.Device).FindByKey(device.GetVirtualDevice().Key) == nil {
			vm.Config.Hardware.Device = append(vm.Config.Hardware.Device, device)
		}
	}
	return vm, nil
}

func clone(ctx *simulator.Context, source *machine, request *types.CloneVM_Task) (types.AnyType, fault) {
	location := request.Spec.Location
	if location.Pool == nil && !source.Config.Template {
		location.Pool = source.ResourcePool
	}
	folder, isFolder := simulator.Map.Get(request.Folder).(*simulator.Folder)
	switch {
	case !isFolder:
		return nil, &types.InvalidArgument{InvalidProperty: "folder"}
	case location.Pool == nil || location.Pool.Type != "ResourcePool" || simulator.Map.Get(*location.Pool) == nil:
		return nil, &types.InvalidArgument{InvalidProperty: "spec.location.pool"}
	case location.Datastore != nil && *location.Datastore != store.Self:
		return nil, &types.InvalidArgument{InvalidProperty: "spec.location.datastore"}
	case len(request.Name) > 80 || request.Name != path.Base(request.Name) || request.Name[0] == '.':
		return nil, &types.InvalidName{Name: request.Name}
	}
	if other := simulator.Map.FindByName(request.Name, folder.ChildEntity); other != nil {
		return nil, &types.DuplicateName{Name: request.Name, Object: other.Reference()}
	}
	hardware := source.Config.Hardware
	vm, failure := createMachine(ctx, folder, *location.Pool, types.VirtualMachineConfigSpec{
		Name: request.Name, GuestId: source.Config.GuestId, Annotation: source.Config.Annotation,
		NumCPUs: hardware.NumCPU, MemoryMB: int64(hardware.MemoryMB),
	}, copyDevices(hardware.Device))
	if failure != nil {
		return nil, failure
	}
	setExtraConfig(vm, source.Config.ExtraConfig)
	if request.Spec.Config != nil {
		if failure := reconfigure(ctx, vm, *request.Spec.Config); failure != nil {
			destroy(ctx, vm)
			return nil, failure
		}
	}
	if request.Spec.Template {
		vm.MarkAsTemplate(&types.MarkAsTemplate{})
	} else if request.Spec.PowerOn {
		powerOn(ctx, vm)
	}
	return vm.Self, nil
}

func reconfigure(ctx *simulator.Context, vm *machine, spec types.VirtualMachineConfigSpec) fault {
	for name, id := range map[string]string{"uuid": spec.Uuid, "instanceUuid": spec.InstanceUuid} {
		if _, err := uuid.Parse(id); id != "" && (err != nil || len(id) != 36) {
			return &types.InvalidArgument{InvalidProperty: "spec." + name}
		}
	}
	switch {
	case vm.Config.Template:
		return &types.NotSupported{}
	case spec.MemoryMB < 0 || spec.MemoryMB%4 != 0:
		return &types.InvalidArgument{InvalidProperty: "spec.memoryMB"}
	case spec.NumCPUs < 0:
		return &types.InvalidArgument{InvalidProperty: "spec.numCPUs"}
	}
	if failure := changeDevices(vm, spec.DeviceChange); failure != nil {
		return failure
	}
	setExtraConfig(vm, spec.ExtraConfig)
	spec.DeviceChange, spec.ExtraConfig = nil, nil
	_, failure := outcome(vm.ReconfigVMTask(ctx, &types.ReconfigVM_Task{Spec: spec}))
	return failure
}

// setExtraConfig replaces the values of existing keys. An empty value removes its key.
func setExtraConfig(vm *machine, options []types.BaseOptionValue) {
	for _, option := range options {
		wanted := option.GetOptionValue()
		var kept []types.BaseOptionValue
		for _, present := range vm.Config.ExtraConfig {
			if present.GetOptionValue().Key != wanted.Key {
				kept = append(kept, present)
			}
		}
		if wanted.Value != nil && wanted.Value != "" {
			kept = append(kept, &types.OptionValue{Key: wanted.Key, Value: fmt.Sprint(wanted.Value)})
		}
		vm.Config.ExtraConfig = kept
	}
}

func powerOn(ctx *simulator.Context, vm *machine) fault {
	if !running(vm) && settings.FailPowerOn > 0 {
		settings.FailPowerOn--
		return &types.InsufficientResourcesFault{}
	}
	for _, disk := range disks(vm.Config.Hardware.Device) {
		if _, failure := fileOf(disk).readDisk(); failure != nil {
			return failure
		}
		if failure := fileOf(disk).lock(vm); failure != nil {
			return failure
		}
	}
	_, failure := outcome(vm.PowerOnVMTask(ctx, &types.PowerOnVM_Task{}))
	if failure == nil {
		now := time.Now().UTC()
		vm.Runtime.BootTime = &now
		booting = append(booting, vm)
	}
	return failure
}

func powerOff(ctx *simulator.Context, vm *machine) fault {
	_, failure := outcome(vm.PowerOffVMTask(ctx, &types.PowerOffVM_Task{}))
	vm.Runtime.BootTime, vm.Guest.Net, vm.Guest.IpAddress = nil, nil, ""
	return failure
}

// destroy deletes every attached disk that no running machine has. The machine's folder stays if it holds anything else.
func destroy(ctx *simulator.Context, vm *machine) fault {
	if failure := vm.UnregisterVM(ctx, &types.UnregisterVM{This: vm.Self}).Fault(); failure != nil {
		return failure.VimFault().(fault)
	}
	delete(leases, vm)
	for _, disk := range disks(vm.Config.Hardware.Device) {
		deleteDisk(&datacenter.Self, fileOf(disk).String())
	}
	home := homeOf(vm)
	entries, _ := os.ReadDir(home.local())
	for _, entry := range entries {
		if path.Ext(entry.Name()) != ".vmdk" {
			_ = os.Remove(home.child(entry.Name()).local())
		}
	}
	_ = os.Remove(home.local())
	return nil
}
