package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"

	"github.com/vmware/govmomi/vim25/types"
)

var (
	complaints = []string{}
	settings   = struct {
		FailPowerOn int // so many of the next power-ons end in InsufficientResourcesFault
		OneLease    int // if not 0, the host number that DHCP gives every clone, as it does those with one machine ID
		PageSize    int // the most objects in one answer of the property collector
		TaskPolls   int // RetrievePropertiesEx shows each new task as running so many times
	}{PageSize: 100}
)

type record = map[string]interface{}

// serveControl answers what tests can ask below /fake/, without a login:
//
//	GET objects      machines/NAME and files/PATH, without the template and the machines' own folders
//	GET complaints   the requests that were refused because they break the schema
//	POST settle      gives the running machines their addresses
//	POST settings    any of the settings above
//	POST edit        {"machine", "action"}: detach (all disks but the first), destroy, poweroff, rename (to NAME-renamed),
//	                 migrate (Storage vMotion, which takes its disks into its folder) or claim (attaches fcd/pvc.vmdk)
func serveControl(w http.ResponseWriter, r *http.Request) {
	body := json.NewDecoder(io.LimitReader(r.Body, 1<<20))
	body.DisallowUnknownFields()
	world.Lock()
	defer world.Unlock()
	bootGuests(false)
	var result interface{} = record{}
	var err error
	switch r.Method + " " + r.URL.Path {
	case "GET /fake/objects":
		result = objects()
	case "GET /fake/complaints":
		result = complaints
	case "POST /fake/settle":
		bootGuests(true)
		pollsLeft = map[reference]int{}
	case "POST /fake/settings":
		wanted := settings
		if err = body.Decode(&wanted); err == nil && wanted.PageSize < 1 {
			err = errors.New("pageSize must be positive")
		}
		if err == nil {
			settings = wanted
		}
	case "POST /fake/edit":
		var request struct{ Machine, Action string }
		if err = body.Decode(&request); err == nil {
			err = edit(request.Machine, request.Action)
		}
	default:
		err = errors.New("unknown command")
	}
	w.Header().Set("Content-Type", "application/json")
	if err != nil {
		w.WriteHeader(http.StatusBadRequest)
		result = record{"error": err.Error()}
	}
	_ = json.NewEncoder(w).Encode(result)
}

func objects() record {
	all, homes := record{}, map[file]bool{}
	for _, vm := range machines() {
		homes[homeOf(vm)] = true
		if vm == template {
			continue
		}
		extra, attached := record{}, []record{}
		for _, option := range vm.Config.ExtraConfig {
			extra[option.GetOptionValue().Key] = option.GetOptionValue().Value
		}
		for _, disk := range disks(vm.Config.Hardware.Device) {
			attached = append(attached, record{"file": backingOf(disk).FileName, "uuid": backingOf(disk).Uuid, "capacityKB": disk.CapacityInKB})
		}
		all["machines/"+vm.Name] = record{
			"uuid": vm.Config.Uuid, "instanceUuid": vm.Config.InstanceUuid, "address": vm.Guest.IpAddress, "powerState": vm.Runtime.PowerState,
			"cpus": vm.Config.Hardware.NumCPU, "memoryMB": vm.Config.Hardware.MemoryMB, "extraConfig": extra, "disks": attached,
		}
	}
	_ = fs.WalkDir(os.DirFS(file("").local()), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil || name == ".":
		case homes[file(name)]:
			return fs.SkipDir
		case entry.IsDir():
			all["files/"+name] = record{"kind": "folder"}
		default:
			if disk, failure := file(name).readDisk(); failure == nil {
				all["files/"+name] = record{"kind": "disk", "uuid": disk.UUID, "capacityKB": disk.CapacityKB}
			}
		}
		return nil
	})
	return all
}

func edit(name, action string) error {
	var vm *machine
	for _, candidate := range machines() {
		if candidate.Name == name {
			vm = candidate
		}
	}
	if vm == nil {
		return fmt.Errorf("no machine is called %q", name)
	}
	var failure fault
	switch action {
	case "detach":
		var changes []types.BaseVirtualDeviceConfigSpec
		for index, disk := range disks(vm.Config.Hardware.Device) {
			if index > 0 {
				changes = append(changes, &types.VirtualDeviceConfigSpec{Operation: "remove", Device: disk})
			}
		}
		failure = changeDevices(vm, changes)
	case "migrate":
		for index, disk := range disks(vm.Config.Hardware.Device) {
			if target := homeOf(vm).child(fmt.Sprintf("%s_%d.vmdk", name, index)); index > 0 && failure == nil {
				if failure = fileOf(disk).moveDisk(target); failure == nil {
					failure = bind(disk, target)
				}
			}
		}
	case "claim":
		claim, unit := file("fcd/pvc.vmdk"), int32(15)
		_ = os.Mkdir(file("fcd").local(), 0o700)
		claim.createDisk(1024, true)
		backing := &types.VirtualDiskFlatVer2BackingInfo{DiskMode: "persistent"}
		backing.FileName = claim.String()
		disk := &types.VirtualDisk{}
		disk.ControllerKey, disk.UnitNumber, disk.Backing = disks(vm.Config.Hardware.Device)[0].ControllerKey, &unit, backing
		failure = changeDevices(vm, []types.BaseVirtualDeviceConfigSpec{&types.VirtualDeviceConfigSpec{Operation: "add", Device: disk}})
	case "destroy":
		powerOff(ownContext(), vm)
		failure = destroy(ownContext(), vm)
	case "poweroff":
		failure = powerOff(ownContext(), vm)
	case "rename":
		failure = reconfigure(ownContext(), vm, types.VirtualMachineConfigSpec{Name: name + "-renamed"})
	default:
		return fmt.Errorf("unknown action %q", action)
	}
	if failure != nil {
		return errors.New(describe(failure))
	}
	return nil
}
