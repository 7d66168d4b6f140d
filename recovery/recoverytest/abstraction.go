package recoverytest

import (
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/specmap"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/quorum"
	"github.com/tenet-go/tenet/tla/value"
)

// abstraction is the refinement map. Nodes, storage, records and messages have the same
// fields in Go and in TLA+, so it translates them field by field: a field that is added
// to only one side fails the check.
var abstraction = specmap.New("Recovery", "node disk unsynced messages clock", "committed client reads crashes",
	func(n *explore.Node, inbox explore.Inbox) value.Value {
		node := value.RecordOf("status", value.String("down"))
		if n.Up() {
			node = valueOf(n.Innermost())
		}
		return value.Tuple(node, valueOf(n.Durable), specmap.Unsynced(n, record, message), specmap.Inbox(inbox, message), valueOf(n.Clock.Now))
	},
	func(g explore.Ghost, crashes int) value.Value {
		clients, reads := g.(*ghost).asked.Values()
		return value.Tuple(valueOf(g.(*ghost).committed()), clients, reads, value.Int(int64(crashes)))
	})

func record(r machine.Record) value.Value { return typed(r) }

func message(e explore.Envelope) value.Value {
	return typed(e.Message, "from", value.Number(e.From), "to", value.Number(e.To))
}

// typed returns a struct as a record with the name of its type, and more fields.
func typed(data any, more ...any) value.Value {
	v := reflect.ValueOf(data)
	return value.RecordOf(appendFields(append(more, "type", value.String(v.Type().Name())), v)...)
}

// appendFields appends the names and values of the fields of a struct. The parts of a
// node are flattened.
func appendFields(all []any, v reflect.Value) []any {
	for i := range v.NumField() {
		switch f := v.Type().Field(i); {
		case f.Tag.Get("spec") == "-":
		case f.Anonymous || f.Name == "store":
			all = appendFields(all, v.Field(i))
		default:
			all = append(all, strings.ToLower(f.Name), translate(v.Field(i)))
		}
	}
	return all
}

func valueOf(x any) value.Value { return translate(reflect.Indirect(reflect.ValueOf(x))) }

func translate(v reflect.Value) value.Value {
	var elements []value.Value
	switch t := v.Type(); {
	case t == reflect.TypeFor[time.Duration]():
		return value.Int(v.Int() / int64(unit))
	case t == reflect.TypeFor[quorum.Set]():
		for place := range quorum.MostMembers {
			if v.Uint()>>place&1 == 1 {
				elements = append(elements, value.Int(int64(place+1)))
			}
		}
		return value.Set(elements...)
	case t.Name() == "status":
		return value.String(reflect.ValueOf(v.Uint()).Convert(t).Interface().(fmt.Stringer).String())
	case t.Kind() == reflect.Struct:
		return value.RecordOf(appendFields(nil, v)...)
	case t.Kind() == reflect.Slice:
		for i := range v.Len() {
			elements = append(elements, translate(v.Index(i)))
		}
		return value.Tuple(elements...)
	case t.Kind() == reflect.String:
		entry, _ := strconv.ParseInt(v.String(), 10, 64) // anything else is 0, which is no entry of the specification
		return value.Int(entry)
	case t.Kind() == reflect.Bool:
		return value.Bool(v.Bool())
	}
	return value.Number(v.Uint())
}
