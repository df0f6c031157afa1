package main

import (
	"github.com/google/uuid"
	"github.com/vmware/govmomi/simulator"
	"github.com/vmware/govmomi/vim25/methods"
	"github.com/vmware/govmomi/vim25/soap"
	"github.com/vmware/govmomi/vim25/types"
)

type remainder struct {
	objects  []types.ObjectContent
	pageSize int
}

var (
	remainders = map[string]remainder{} // by session and token
	pollsLeft  = map[reference]int{}    // how often a task is yet to be shown as running
)

func retrieve(ctx *simulator.Context, request *types.RetrievePropertiesEx) soap.HasFault {
	answer := new(simulator.PropertyCollector).RetrievePropertiesEx(ctx, request).(*methods.RetrievePropertiesExBody)
	if answer.Res == nil {
		return answer
	}
	objects := answer.Res.Returnval.Objects
	for index, object := range objects {
		if len(object.MissingSet) > 0 {
			return refuse(object.MissingSet[0].Fault.Fault)
		}
		if pollsLeft[object.Obj] > 0 {
			pollsLeft[object.Obj]--
			objects[index].PropSet = stillRunning(object.PropSet)
		}
	}
	size := settings.PageSize
	if wanted := int(request.Options.MaxObjects); wanted > 0 && wanted < size {
		size = wanted
	}
	answer.Res.Returnval = nil
	if len(objects) > 0 {
		answer.Res.Returnval = page(ctx, remainder{objects, size})
	}
	return answer
}

func stillRunning(properties []types.DynamicProperty) (shown []types.DynamicProperty) {
	for _, property := range properties {
		switch property.Name {
		case "info.error", "info.result", "info.completeTime":
			continue
		case "info.state":
			property.Val = types.TaskInfoStateRunning
		case "info":
			info := property.Val.(types.TaskInfo)
			info.State, info.Error, info.Result, info.CompleteTime = types.TaskInfoStateRunning, nil, nil, nil
			property.Val = info
		}
		shown = append(shown, property)
	}
	return shown
}

func page(ctx *simulator.Context, rest remainder) *types.RetrieveResult {
	if len(rest.objects) <= rest.pageSize {
		return &types.RetrieveResult{Objects: rest.objects}
	}
	token := uuid.New().String()
	remainders[ctx.Session.Key+token] = remainder{rest.objects[rest.pageSize:], rest.pageSize}
	return &types.RetrieveResult{Token: token, Objects: rest.objects[:rest.pageSize]}
}

func continueRetrieving(ctx *simulator.Context, request *types.ContinueRetrievePropertiesEx) soap.HasFault {
	rest, known := remainders[ctx.Session.Key+request.Token]
	if !known {
		return refuse(&types.InvalidArgument{InvalidProperty: "token"})
	}
	delete(remainders, ctx.Session.Key+request.Token)
	return &methods.ContinueRetrievePropertiesExBody{Res: &types.ContinueRetrievePropertiesExResponse{Returnval: *page(ctx, rest)}}
}
