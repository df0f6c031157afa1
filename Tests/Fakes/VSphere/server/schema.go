package main

import (
	"encoding/xml"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"time"

	"github.com/vmware/govmomi/vim25/types"
)

const (
	envelopeSpace = "http://schemas.xmlsoap.org/soap/envelope/"
	instanceSpace = "http://www.w3.org/2001/XMLSchema-instance"
	vimSpace      = "urn:vim25"
)

type element struct {
	XMLName    xml.Name
	Attributes []xml.Attr `xml:",any,attr"`
	Children   []element  `xml:",any"`
}

func (e element) attribute(space, name string) string {
	for _, attribute := range e.Attributes {
		if attribute.Name == (xml.Name{Space: space, Local: name}) {
			return attribute.Value
		}
	}
	return ""
}

// checkRequest compares a request with govmomi's types, whose fields are in the schema's order.
func checkRequest(data []byte) (method string, problem error) {
	var envelope element
	if err := xml.Unmarshal(data, &envelope); err != nil {
		return "request", err
	}
	for _, body := range envelope.Children {
		if body.XMLName == (xml.Name{Space: envelopeSpace, Local: "Body"}) && len(body.Children) == 1 {
			call := body.Children[0]
			method = call.XMLName.Local
			// pyVmomi reads properties with this method, which is not in the public schema.
			if method == "Fetch" {
				return method, nil
			}
			kind, known := types.TypeFunc()(method)
			if !known || kind.Kind() != reflect.Struct || len(members(kind)) == 0 || members(kind)[0].name != "_this" {
				return method, errors.New("unknown method")
			}
			return method, checkElement(call, kind, "")
		}
	}
	return "request", errors.New("no SOAP body with one call")
}

type member struct {
	name               string
	kind               reflect.Type
	required, repeated bool
}

func members(kind reflect.Type) (all []member) {
	for index := 0; index < kind.NumField(); index++ {
		field := kind.Field(index)
		if field.Anonymous {
			all = append(all, members(field.Type)...)
			continue
		}
		name, options, _ := strings.Cut(field.Tag.Get("xml"), ",")
		next := member{name: name, kind: field.Type, required: !strings.Contains(options, "omitempty")}
		switch field.Type.Kind() {
		case reflect.Ptr:
			// govmomi leaves fileOwner optional for the sake of old API versions.
			next.kind, next.required = field.Type.Elem(), name == "fileOwner"
		case reflect.Slice:
			next.kind, next.repeated = field.Type.Elem(), true
		}
		all = append(all, next)
	}
	return all
}

// actualType applies an element's xsi:type to its declared type.
func actualType(e element, declared reflect.Type) (reflect.Type, error) {
	name := e.attribute(instanceSpace, "type")
	name = name[strings.Index(name, ":")+1:]
	anything := declared.Kind() == reflect.Interface && declared.NumMethod() == 0
	if name == "" {
		if anything {
			return nil, errors.New("has no xsi:type")
		}
		if declared.Kind() != reflect.Interface {
			return declared, nil
		}
		name = strings.TrimPrefix(declared.Name(), "Base")
	}
	kind, known := types.TypeFunc()(name)
	switch {
	case anything && !known, declared.Kind() != reflect.Interface && declared.Kind() != reflect.Struct, name == "dateTime":
		return reflect.TypeOf(""), nil
	case known && (kind == declared || declared.Kind() == reflect.Interface && reflect.PtrTo(kind).Implements(declared)):
		return kind, nil
	}
	return nil, fmt.Errorf("cannot be of the type %s", name)
}

func checkElement(e element, declared reflect.Type, path string) error {
	path += "/" + e.XMLName.Local
	if e.XMLName.Space != vimSpace {
		return fmt.Errorf("%s is not in the namespace %s", path, vimSpace)
	}
	kind, err := actualType(e, declared)
	if err != nil {
		return fmt.Errorf("%s %v", path, err)
	}
	var expected []member
	if kind == reflect.TypeOf(reference{}) {
		if e.attribute("", "type") == "" {
			return fmt.Errorf("%s has no attribute type", path)
		}
	} else if kind.Kind() == reflect.Struct && kind != reflect.TypeOf(time.Time{}) {
		expected = members(kind)
	}

	last, seen := -1, map[string]bool{}
	for _, child := range e.Children {
		name, index := child.XMLName.Local, 0
		for index < len(expected) && expected[index].name != name {
			index++
		}
		switch {
		case index == len(expected):
			return fmt.Errorf("%s/%s is unknown in %s", path, name, kind.Name())
		case index < last:
			return fmt.Errorf("%s/%s must come before %s", path, name, expected[last].name)
		case index == last && !expected[index].repeated:
			return fmt.Errorf("%s/%s is repeated", path, name)
		}
		last, seen[name] = index, true
		if err := checkElement(child, expected[index].kind, path); err != nil {
			return err
		}
	}
	for _, member := range expected {
		if member.required && !seen[member.name] {
			return fmt.Errorf("%s/%s is missing", path, member.name)
		}
	}
	return nil
}
