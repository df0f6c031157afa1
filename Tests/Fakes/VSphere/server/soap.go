package main

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"sync"

	"github.com/vmware/govmomi/simulator"
	"github.com/vmware/govmomi/vim25/methods"
	"github.com/vmware/govmomi/vim25/mo"
	"github.com/vmware/govmomi/vim25/soap"
	"github.com/vmware/govmomi/vim25/types"
)

// world guards all state, the simulator's included.
var world sync.Mutex

type handler func(*simulator.Context) soap.HasFault

// The simulator's methods cannot be replaced. A mended call is therefore passed to it as a call of the relay, which runs
// the handler with the client's session and lets the simulator encode the answer.
type relayObject struct {
	mo.Folder
	handler handler
}

var relay = &relayObject{Folder: mo.Folder{ManagedEntity: mo.ManagedEntity{
	ExtensibleManagedObject: mo.ExtensibleManagedObject{Self: reference{Type: "Relay", Value: "relay"}},
}}}

const relayCall = `<Envelope xmlns="http://schemas.xmlsoap.org/soap/envelope/"><Body>
<RetrieveProperties xmlns="urn:vim25"><_this type="Relay">relay</_this></RetrieveProperties></Body></Envelope>`

func (r *relayObject) RetrieveProperties(ctx *simulator.Context, _ *types.RetrieveProperties) soap.HasFault {
	return r.handler(ctx)
}

// Real answers use the prefix xsi that the envelope declares.
var prefixes = strings.NewReplacer(
	` xmlns:XMLSchema-instance="http://www.w3.org/2001/XMLSchema-instance"`, "", " XMLSchema-instance:type=", " xsi:type=")

func serveSOAP(w http.ResponseWriter, r *http.Request) {
	data, err := io.ReadAll(r.Body)
	if err != nil || r.Method != http.MethodPost {
		http.Error(w, "expected a POST", http.StatusBadRequest)
		return
	}
	name, problem := checkRequest(data)
	var method *simulator.Method
	if problem == nil {
		method, problem = simulator.UnmarshalBody(types.TypeFunc(), data)
	}
	// These calls block until another one changes something.
	if problem != nil || !strings.HasPrefix(name, "WaitForUpdates") {
		world.Lock()
		defer world.Unlock()
		bootGuests(false)
		defer func() {
			if cause := recover(); cause != nil {
				complaints = append(complaints, fmt.Sprintf("%s: the simulator panicked: %v", name, cause))
				http.Error(w, fmt.Sprint(cause), http.StatusInternalServerError)
			}
		}()
	}
	if problem != nil {
		complaint := fmt.Sprintf("%s: %v", name, problem)
		complaints = append(complaints, complaint)
		data = []byte(relayCall)
		relay.handler = func(*simulator.Context) soap.HasFault {
			return &methods.LoginBody{Fault_: simulator.Fault(complaint, &types.InvalidRequest{})}
		}
	} else if mended := mend(method); mended != nil {
		data = []byte(relayCall)
		relay.handler = guard(method, mended)
	}

	r.Body = io.NopCloser(bytes.NewReader(data))
	answer := httptest.NewRecorder()
	model.Service.ServeSDK(answer, r)
	w.Header()["Set-Cookie"] = answer.Header()["Set-Cookie"]
	w.Header().Set("Content-Type", "text/xml; charset=utf-8")
	w.WriteHeader(answer.Code)
	_, _ = io.WriteString(w, prefixes.Replace(answer.Body.String()))
}

// guard checks the session and the receiver, which the simulator does not see in a relayed call.
func guard(method *simulator.Method, mended handler) handler {
	return func(ctx *simulator.Context) soap.HasFault {
		if ctx.Session == nil {
			return refuse(&types.NotAuthenticated{NoPermission: types.NoPermission{Object: method.This, PrivilegeId: "System.View"}})
		}
		if ctx.Session.Get(method.This) == nil {
			return refuse(&types.ManagedObjectNotFound{Obj: method.This})
		}
		return mended(ctx)
	}
}

func refuse(failure fault) soap.HasFault {
	return &methods.LoginBody{Fault_: simulator.Fault(describe(failure), failure)}
}

func describe(failure fault) string {
	name := reflect.TypeOf(failure).Elem().Name()
	switch failure := failure.(type) {
	case types.BaseFileFault:
		return name + ": " + failure.GetFileFault().File
	case *types.DuplicateName:
		return fmt.Sprintf("The name '%s' already exists.", failure.Name)
	case *types.InsufficientResourcesFault:
		return "Insufficient resources."
	case *types.InvalidDeviceSpec:
		return fmt.Sprintf("Invalid configuration for device '%d': %s.", failure.DeviceIndex, failure.Property)
	case *types.InvalidArgument:
		return "A specified parameter was not correct: " + failure.InvalidProperty
	}
	return name
}

var taskAnswers = map[string]soap.HasFault{
	"CloneVM_Task":             &methods.CloneVM_TaskBody{},
	"ReconfigVM_Task":          &methods.ReconfigVM_TaskBody{},
	"PowerOnVM_Task":           &methods.PowerOnVM_TaskBody{},
	"PowerOffVM_Task":          &methods.PowerOffVM_TaskBody{},
	"Destroy_Task":             &methods.Destroy_TaskBody{},
	"CreateVirtualDisk_Task":   &methods.CreateVirtualDisk_TaskBody{},
	"MoveVirtualDisk_Task":     &methods.MoveVirtualDisk_TaskBody{},
	"DeleteVirtualDisk_Task":   &methods.DeleteVirtualDisk_TaskBody{},
	"DeleteDatastoreFile_Task": &methods.DeleteDatastoreFile_TaskBody{},
	"SearchDatastore_Task":     &methods.SearchDatastore_TaskBody{},
}

func mend(method *simulator.Method) handler {
	vm, _ := simulator.Map.Get(method.This).(*machine)
	task := func(receiver string, work func(*simulator.Context) (types.AnyType, fault)) handler {
		if method.This.Type != receiver {
			return nil
		}
		return func(ctx *simulator.Context) soap.HasFault { return runTask(ctx, method, work) }
	}
	action := func(receiver string, work func(*simulator.Context) fault) handler {
		return task(receiver, func(ctx *simulator.Context) (types.AnyType, fault) { return nil, work(ctx) })
	}
	type context = *simulator.Context
	switch request := method.Body.(type) {
	case *types.RetrievePropertiesEx:
		return func(ctx context) soap.HasFault { return retrieve(ctx, request) }
	case *types.ContinueRetrievePropertiesEx:
		return func(ctx context) soap.HasFault { return continueRetrieving(ctx, request) }
	case *types.CloneVM_Task:
		return task("VirtualMachine", func(ctx context) (types.AnyType, fault) { return clone(ctx, vm, request) })
	case *types.ReconfigVM_Task:
		return action("VirtualMachine", func(ctx context) fault { return reconfigure(ctx, vm, request.Spec) })
	case *types.PowerOnVM_Task:
		return action("VirtualMachine", func(ctx context) fault { return powerOn(ctx, vm) })
	case *types.PowerOffVM_Task:
		return action("VirtualMachine", func(ctx context) fault { return powerOff(ctx, vm) })
	case *types.Destroy_Task:
		return action("VirtualMachine", func(ctx context) fault { return destroy(ctx, vm) })
	case *types.MakeDirectory:
		return func(context) soap.HasFault { return makeDirectory(request) }
	case *types.QueryVirtualDiskUuid:
		return func(context) soap.HasFault { return queryDiskUUID(request) }
	case *types.CreateVirtualDisk_Task:
		return task("VirtualDiskManager", func(context) (types.AnyType, fault) { return createDisk(request) })
	case *types.MoveVirtualDisk_Task:
		return action("VirtualDiskManager", func(context) fault { return moveDisk(request) })
	case *types.DeleteVirtualDisk_Task:
		return action("VirtualDiskManager", func(context) fault { return deleteDisk(request.Datacenter, request.Name) })
	case *types.DeleteDatastoreFile_Task:
		return action("FileManager", func(context) fault { return deleteFile(request) })
	case *types.SearchDatastore_Task:
		return task("HostDatastoreBrowser", func(context) (types.AnyType, fault) { return search(request) })
	}
	return nil
}

func runTask(ctx *simulator.Context, method *simulator.Method, work func(*simulator.Context) (types.AnyType, fault)) soap.HasFault {
	task := simulator.CreateTask(method.This, strings.TrimSuffix(method.Name, "_Task")+"Task", func(*simulator.Task) (types.AnyType, fault) {
		return work(ctx)
	})
	task.Run()
	if failure := task.Info.Error; failure != nil {
		failure.LocalizedMessage = describe(failure.Fault)
	}
	pollsLeft[task.Self] = settings.TaskPolls

	answer := reflect.New(reflect.TypeOf(taskAnswers[method.Name]).Elem())
	response := answer.Elem().FieldByName("Res")
	response.Set(reflect.New(response.Type().Elem()))
	response.Elem().FieldByName("Returnval").Set(reflect.ValueOf(task.Self))
	return answer.Interface().(soap.HasFault)
}

// outcome reads a task of the simulator, all of which have ended when their call returns.
func outcome(answer soap.HasFault) (types.AnyType, fault) {
	if failure := answer.Fault(); failure != nil {
		return nil, failure.VimFault().(fault)
	}
	task := reflect.ValueOf(answer).Elem().FieldByName("Res").Elem().FieldByName("Returnval").Interface().(reference)
	info := simulator.Map.Get(task).(*simulator.Task).Info
	if info.Error != nil {
		return nil, info.Error.Fault
	}
	return info.Result, nil
}
