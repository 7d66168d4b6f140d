package tenet_test

import (
	"flag"
	"log/slog"
	"reflect"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/replicated"
)

var (
	usedByAll  = []string{"ID", "Dir", "Folder", "Listen", "Peers", "Cluster", "TLS", "Insecure", "Network", "Logger"}
	usedByHost = []string{"Application", "Shared", "Check", "StallTimeout", "SegmentBytes"}
	usedToJoin = []string{"Join"}
)

// usedFields has the fields of Config that each service without a log uses.
var usedFields = map[string][]string{
	"counter":  slices.Concat(usedByAll, usedByHost),
	"commit":   slices.Concat(usedByAll, usedByHost),
	"counters": slices.Concat(usedByAll, usedByHost, usedToJoin),
	"causal":   slices.Concat(usedByAll, usedByHost, usedToJoin),
	"eventual": slices.Concat(usedByAll, usedByHost, usedToJoin),
	"register": slices.Concat(usedByAll, usedByHost, usedToJoin),
	"detector": slices.Concat(usedByAll, usedToJoin),
}

// anyTracer is a Tracer that is not nil. Nothing calls it.
type anyTracer struct{ replicated.Tracer }

// setField gives a field a value other than zero.
func setField(t *testing.T, v reflect.Value) {
	switch {
	case v.CanInt():
		v.SetInt(1)
	case v.CanUint():
		v.SetUint(1)
	case v.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.Kind() == reflect.String:
		v.SetString("x")
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
	case v.Kind() == reflect.Func:
		v.Set(reflect.MakeFunc(v.Type(), nil))
	case v.Kind() == reflect.Struct:
		setField(t, v.Field(v.NumField()-1))
	case v.Type() == reflect.TypeFor[replicated.Tracer]():
		v.Set(reflect.ValueOf(anyTracer{}))
	default:
		t.Fatalf("add a case for the type %v", v.Type())
	}
}

func TestEachUnusedFieldIsRefused(t *testing.T) {
	for service, used := range usedFields {
		for field := range reflect.TypeFor[tenet.Config]().Fields() {
			if slices.Contains(used, field.Name) {
				continue
			}
			if !field.IsExported() {
				continue
			}
			t.Run(service+"/"+field.Name, func(t *testing.T) {
				c := simulated(1, 1, disktest.New(1), transporttest.NewLocal(1))
				c.SegmentBytes = 0 // the detector would refuse it too
				setField(t, reflect.ValueOf(&c).Elem().FieldByIndex(field.Index))

				s, _, err := allServices()[service](c)
				if err == nil {
					require.NoError(t, s.Shutdown(background))
				}
				require.ErrorContains(t, err, "the service does not use "+field.Name+": leave unset")
				files, err := c.Folder.Names()
				require.NoError(t, err)
				require.Empty(t, files, "a refusal comes before any effect")
			})
		}
	}
}

// The defaults of the flags, and lists that are empty but not nil, set nothing.
// Join and TLS need other nodes and files, and have tests of their own.
func TestUsedFieldsAndDefaultFlagsAreAccepted(t *testing.T) {
	for service, used := range usedFields {
		t.Run(service, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var flags flag.FlagSet
				c := replicated.Flags(&flags)
				c.Naming.Flags(&flags)
				require.NoError(t, flags.Parse([]string{"-id=1", "-dir=data", "-listen=node1:1", "-peers=1=node1:1", "-cluster=shop"}))
				c.Naming.Seeds = []string{}
				c.Folder = disktest.New(1).Folder()
				c.Network = transporttest.NewLocal(1).Host("node1")
				c.Logger = slog.New(slog.DiscardHandler)
				if slices.Contains(used, "Application") {
					c.Application = "stock"
					c.Shared = []host.Setting{{Name: "currency", Value: "EUR"}}
					c.Check = func(host.Identity) error { return nil }
					c.StallTimeout = time.Minute
					c.SegmentBytes = 64 << 10
				}

				s, write, err := allServices()[service](*c)
				require.NoError(t, err)
				require.NoError(t, write())
				require.NoError(t, s.Shutdown(background))
			})
		})
	}
}
