package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path"
	"strings"

	"github.com/google/uuid"
	"github.com/vmware/govmomi/object"
	"github.com/vmware/govmomi/simulator"
	"github.com/vmware/govmomi/vim25/methods"
	"github.com/vmware/govmomi/vim25/soap"
	"github.com/vmware/govmomi/vim25/types"
)

// A file is a clean path relative to the datastore's root.
type file string

// A descriptor is the content of a disk's .vmdk file. The -flat.vmdk next to it is empty.
type descriptor struct {
	UUID       string `json:"uuid"`
	CapacityKB int64  `json:"capacityKB"`
	Thin       bool   `json:"thin"`
}

func parseFile(owner *reference, name string) (file, fault) {
	var parsed object.DatastorePath
	switch {
	case owner == nil || *owner != datacenter.Self:
		return "", &types.InvalidArgument{InvalidProperty: "datacenter"}
	case !parsed.FromString(name):
		return "", &types.InvalidDatastorePath{DatastorePath: name}
	case parsed.Datastore != store.Name:
		return "", &types.InvalidDatastore{Name: parsed.Datastore}
	}
	return file(path.Clean("/" + parsed.Path)[1:]), nil
}

func (f file) String() string         { return "[" + store.Name + "] " + string(f) }
func (f file) local() string          { return path.Join(store.Info.GetDatastoreInfo().Url, string(f)) }
func (f file) child(name string) file { return file(path.Join(string(f), name)) }
func (f file) extent() file           { return file(strings.TrimSuffix(string(f), ".vmdk") + "-flat.vmdk") }
func (f file) fault() types.FileFault { return types.FileFault{File: f.String()} }

func (f file) exists() bool {
	_, err := os.Stat(f.local())
	return err == nil
}

func (f file) failure(err error) fault {
	switch {
	case err == nil:
		return nil
	case os.IsNotExist(err):
		return &types.FileNotFound{FileFault: f.fault()}
	case os.IsExist(err):
		return &types.FileAlreadyExists{FileFault: f.fault()}
	}
	return &types.CannotAccessFile{FileFault: f.fault()}
}

func (f file) readDisk() (disk descriptor, _ fault) {
	data, err := os.ReadFile(f.local())
	if err == nil {
		err = json.Unmarshal(data, &disk)
	}
	if err == nil {
		_, err = os.Stat(f.extent().local())
	}
	return disk, f.failure(err)
}

func (f file) writeDisk(disk descriptor) fault {
	data, _ := json.Marshal(disk)
	if err := os.WriteFile(f.extent().local(), nil, 0o600); err != nil {
		return f.failure(err)
	}
	return f.failure(os.WriteFile(f.local(), data, 0o600))
}

func (f file) createDisk(capacityKB int64, thin bool) fault {
	if f.exists() {
		return f.failure(os.ErrExist)
	}
	return f.writeDisk(descriptor{"6000C29" + uuid.New().String()[7:], capacityKB, thin})
}

// lock refuses a file or folder that a running machine other than user has open.
func (f file) lock(user *machine) fault {
	for _, vm := range machines() {
		if vm == user || !running(vm) {
			continue
		}
		for _, disk := range disks(vm.Config.Hardware.Device) {
			if held := fileOf(disk); f == held || f == held.extent() || strings.HasPrefix(string(held), string(f)+"/") {
				return &types.FileLocked{FileFault: held.fault()}
			}
		}
	}
	return nil
}

func makeDirectory(request *types.MakeDirectory) soap.HasFault {
	folder, failure := parseFile(request.Datacenter, request.Name)
	if failure == nil {
		if parents := request.CreateParentDirectories; parents != nil && *parents {
			_ = os.MkdirAll(path.Dir(folder.local()), 0o700)
		}
		failure = folder.failure(os.Mkdir(folder.local(), 0o700))
	}
	if failure != nil {
		return refuse(failure)
	}
	return &methods.MakeDirectoryBody{Res: &types.MakeDirectoryResponse{}}
}

func createDisk(request *types.CreateVirtualDisk_Task) (types.AnyType, fault) {
	disk, failure := parseFile(request.Datacenter, request.Name)
	if failure != nil {
		return nil, failure
	}
	spec, backed := request.Spec.(*types.FileBackedVirtualDiskSpec)
	switch {
	case !backed || spec.CapacityKb < 1024:
		return nil, &types.InvalidArgument{InvalidProperty: "spec.capacityKb"}
	case spec.AdapterType != "ide" && spec.AdapterType != "busLogic" && spec.AdapterType != "lsiLogic":
		return nil, &types.InvalidArgument{InvalidProperty: "spec.adapterType"}
	case path.Ext(string(disk)) != ".vmdk":
		return nil, &types.InvalidArgument{InvalidProperty: "name"}
	}
	if failure := disk.createDisk(spec.CapacityKb, spec.DiskType == "thin"); failure != nil {
		return nil, failure
	}
	return disk.String(), nil
}

// queryDiskUUID answers in the descriptor's spelling, "60 00 C2 9x xx xx xx xx-xx xx …", which is not that of a device's backing.
func queryDiskUUID(request *types.QueryVirtualDiskUuid) soap.HasFault {
	name, failure := parseFile(request.Datacenter, request.Name)
	if failure != nil {
		return refuse(failure)
	}
	disk, failure := name.readDisk()
	if failure != nil {
		return refuse(failure)
	}
	id := uuid.MustParse(disk.UUID)
	spelt := fmt.Sprintf("60 00 C2 % x-% x", id[3:8], id[8:])
	return &methods.QueryVirtualDiskUuidBody{Res: &types.QueryVirtualDiskUuidResponse{Returnval: spelt}}
}

func moveDisk(request *types.MoveVirtualDisk_Task) fault {
	source, failure := parseFile(request.SourceDatacenter, request.SourceName)
	if failure != nil {
		return failure
	}
	target, failure := parseFile(request.DestDatacenter, request.DestName)
	if failure == nil {
		failure = source.lock(nil)
	}
	if failure != nil {
		return failure
	}
	return source.moveDisk(target)
}

func (f file) moveDisk(target file) fault {
	if target.exists() {
		return target.failure(os.ErrExist)
	}
	_ = os.Rename(f.extent().local(), target.extent().local())
	return f.failure(os.Rename(f.local(), target.local()))
}

func deleteDisk(owner *reference, name string) fault {
	disk, failure := parseFile(owner, name)
	if failure == nil {
		_, failure = disk.readDisk()
	}
	if failure == nil {
		failure = disk.lock(nil)
	}
	if failure != nil {
		return failure
	}
	_ = os.Remove(disk.extent().local())
	return disk.failure(os.Remove(disk.local()))
}

func deleteFile(request *types.DeleteDatastoreFile_Task) fault {
	target, failure := parseFile(request.Datacenter, request.Name)
	switch {
	case failure != nil:
		return failure
	case !target.exists():
		return target.failure(os.ErrNotExist)
	case target == "":
		return &types.CannotDeleteFile{FileFault: target.fault()}
	}
	if failure := target.lock(nil); failure != nil {
		return failure
	}
	return target.failure(os.RemoveAll(target.local()))
}

func search(request *types.SearchDatastore_Task) (types.AnyType, fault) {
	folder, failure := parseFile(&datacenter.Self, request.DatastorePath)
	if failure != nil {
		return nil, failure
	}
	if !folder.exists() {
		return nil, folder.failure(os.ErrNotExist)
	}
	if request.SearchSpec == nil {
		request.SearchSpec = &types.HostDatastoreBrowserSearchSpec{}
	}
	spec := request.SearchSpec
	if len(spec.MatchPattern) == 0 {
		spec.MatchPattern = []string{"*"}
	}
	request.DatastorePath = folder.String()
	result, failure := outcome(simulator.Map.Get(request.This).(*simulator.HostDatastoreBrowser).SearchDatastoreTask(request))
	if failure != nil {
		return nil, failure
	}
	found := result.(types.HostDatastoreBrowserSearchResults)
	for index, entry := range found.File {
		found.File[index] = describeFile(folder, entry, spec)
	}
	return found, nil
}

// describeFile shows a disk as one only to a VmDiskFileQuery. Other queries see the descriptor and the extent as plain files.
func describeFile(folder file, entry types.BaseFileInfo, spec *types.HostDatastoreBrowserSearchSpec) types.BaseFileInfo {
	info := entry.GetFileInfo()
	if path.Ext(info.Path) != ".vmdk" {
		return entry
	}
	name, isExtent := info.Path, strings.HasSuffix(info.Path, "-flat.vmdk")
	if isExtent {
		name = strings.TrimSuffix(name, "-flat.vmdk") + ".vmdk"
	}
	disk, _ := folder.child(name).readDisk()
	if isExtent && spec.Details != nil && spec.Details.FileSize {
		info.FileSize = disk.CapacityKB << 10
	}
	for _, query := range spec.Query {
		if query, ok := query.(*types.VmDiskFileQuery); ok && !isExtent {
			described := &types.VmDiskFileInfo{FileInfo: *info}
			if query.Details != nil && query.Details.CapacityKb {
				described.CapacityKb = disk.CapacityKB
			}
			if query.Details != nil && query.Details.Thin != nil && *query.Details.Thin {
				described.Thin = &disk.Thin
			}
			return described
		}
	}
	return info
}
