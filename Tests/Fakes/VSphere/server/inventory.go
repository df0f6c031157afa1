package main

import (
	"context"
	"fmt"
	"net/url"

	"github.com/vmware/govmomi/simulator"
	"github.com/vmware/govmomi/vim25/types"
)

type (
	reference = types.ManagedObjectReference
	fault     = types.BaseMethodFault
	machine   = simulator.VirtualMachine
)

var (
	model      = simulator.VPX()
	datacenter *simulator.Datacenter
	store      *simulator.Datastore
	template   *machine
)

// ownContext is for calls to the simulator that no client has made.
func ownContext() *simulator.Context {
	session := &simulator.Session{Registry: simulator.NewRegistry()}
	return &simulator.Context{Context: context.Background(), Map: simulator.Map, Session: session}
}

func createInventory() error {
	model.Host, model.ClusterHost, model.Machine = 0, 1, 0
	if err := model.Create(); err != nil {
		return err
	}
	objects := simulator.Map
	model.Service.Listen = &url.URL{User: url.UserPassword("operator", "planted-password")}
	model.Service.RegisterSDK(objects)
	objects.Put(relay)

	datacenter = objects.Any("Datacenter").(*simulator.Datacenter)
	datacenter.Name = "dc"
	cluster := objects.Any("ClusterComputeResource").(*simulator.ClusterComputeResource)
	cluster.Name = "cluster"
	store = objects.Any("Datastore").(*simulator.Datastore)
	store.Name, store.Entity().Name, store.Summary.Name, store.Info.GetDatastoreInfo().Name = "store", "store", "store", "store"
	for _, entity := range objects.All("DistributedVirtualPortgroup") {
		if group := entity.(*simulator.DistributedVirtualPortgroup); group.Name == "DC0_DVPG0" {
			group.Name, group.Entity().Name, group.Config.Name = "machines", "machines", "machines"
		}
	}
	folder := objects.Get(datacenter.VmFolder).(*simulator.Folder)
	folder.CreateFolder(ownContext(), &types.CreateFolder{Name: "kubernetes"})

	config := types.VirtualMachineConfigSpec{Name: "debian-12", GuestId: "debian10_64Guest", NumCPUs: 1, MemoryMB: 1024}
	var failure fault
	if template, failure = createMachine(ownContext(), folder, *cluster.ResourcePool, config, templateDevices()); failure != nil {
		return fmt.Errorf("creating the template: %#v", failure)
	}
	template.MarkAsTemplate(&types.MarkAsTemplate{})
	return nil
}

func templateDevices() []types.BaseVirtualDevice {
	device := func(key, controller, unit int32, label string) types.VirtualDevice {
		return types.VirtualDevice{
			Key: key, ControllerKey: controller, UnitNumber: &unit, DeviceInfo: &types.Description{Label: label, Summary: label},
		}
	}
	controller := &types.ParaVirtualSCSIController{}
	controller.VirtualDevice = device(1000, 100, 3, "SCSI controller 0")
	controller.SharedBus, controller.ScsiCtlrUnitNumber = types.VirtualSCSISharingNoSharing, controllerUnit

	disk := &types.VirtualDisk{VirtualDevice: device(2000, 1000, 0, "Hard disk 1"), CapacityInKB: 2 << 20}
	disk.Backing = &types.VirtualDiskFlatVer2BackingInfo{DiskMode: "persistent", ThinProvisioned: types.NewBool(true)}

	card := &types.VirtualVmxnet3{}
	card.VirtualDevice = device(4000, 100, 7, "Network adapter 1")
	card.Connectable = &types.VirtualDeviceConnectInfo{StartConnected: true, AllowGuestControl: true}
	card.Backing = &types.VirtualEthernetCardNetworkBackingInfo{
		VirtualDeviceDeviceBackingInfo: types.VirtualDeviceDeviceBackingInfo{DeviceName: "VM Network"},
	}
	return []types.BaseVirtualDevice{controller, disk, card}
}

func machines() (all []*machine) {
	for _, entity := range simulator.Map.All("VirtualMachine") {
		all = append(all, entity.(*machine))
	}
	return all
}
