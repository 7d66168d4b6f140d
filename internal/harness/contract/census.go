package contract

import (
	"reflect"
	"strings"
)

// census has the number of elements in the maps, slices and channels of a node, by the
// field that holds them, such as "host/wal.Log.segments".
type census map[string]int

// takeCensus counts all that is reachable from a node, except through closures and
// the types of other modules, such as sync.Map and atomic.Pointer. It leaves out bytes.
// No goroutine of the node may run meanwhile.
func takeCensus(node any) census {
	c := counter{census{}, map[object]bool{}}
	c.visit("", reflect.ValueOf(node))
	delete(c.census, "")
	return c.census
}

type counter struct {
	census
	seen map[object]bool
}

type object struct {
	address uintptr
	kind    reflect.Type
}

const module = "github.com/tenet-go/tenet/"

// environments are the packages of a node's environment, which lead to other nodes.
var environments = []string{
	"internal/sched", "internal/harness/sim", "internal/harness/contract.", "internal/harness/service.",
	"host/disk/disktest", "host/transport/transporttest",
}

func (c counter) visit(field string, v reflect.Value) {
	switch v.Kind() {
	case reflect.Interface:
		c.visit(field, v.Elem())
	case reflect.Pointer:
		if c.first(v) {
			c.visit(field, v.Elem())
		}
	case reflect.Struct:
		c.visitFields(field, v)
	case reflect.Chan:
		c.census[field] += v.Len()
	case reflect.Map:
		if !c.first(v) {
			return
		}
		c.census[field] += v.Len()
		for key, value := range v.Seq2() {
			c.visit(field, key)
			c.visit(field, value)
		}
	case reflect.Slice, reflect.Array:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			return
		}
		if v.Kind() == reflect.Slice {
			c.census[field] += v.Len()
		}
		for i := range v.Len() {
			c.visit(field, v.Index(i))
		}
	default:
	}
}

func (c counter) first(v reflect.Value) bool {
	o := object{v.Pointer(), v.Type()}
	seen := c.seen[o]
	c.seen[o] = true
	return !seen
}

func (c counter) visitFields(field string, v reflect.Value) {
	t := v.Type()
	path, own := strings.CutPrefix(t.PkgPath(), module)
	name, _, _ := strings.Cut(path+"."+t.Name(), "[")
	if !own && path != "" && path != "context" { // a context keeps those that were derived and not canceled
		return
	}
	for _, prefix := range environments {
		if strings.HasPrefix(name, prefix) {
			return
		}
	}
	for i := range t.NumField() {
		switch {
		case strings.HasPrefix(path, "internal/harness/services/") || strings.HasSuffix(path, "/grouptest"):
			field = ""
		case path != "":
			field = name + "." + t.Field(i).Name
		}
		c.visit(field, v.Field(i))
	}
}
