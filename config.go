package tenet

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/replicated"
)

// Config describes one node: its ID, data directory, peers and TLS files.
// [replicated.Flags] reads it from a command line.
//
// A service without a replicated log uses only ID, Dir, Folder, Listen, Peers,
// Cluster, TLS, Insecure, Network, Logger, Application, Shared, Check, StallTimeout and
// SegmentBytes, and Join if nodes can join it. [StartDetector] does not use the
// five from Application on. Setting any other field is an error.
type Config = replicated.Config

// Peers maps node IDs to addresses, such as {1: "10.0.0.1:7001"}.
type Peers = replicated.Peers

// These are the fields of Config that the services without a replicated log use.
// They list what is accepted, so that a field that is added to Config is refused
// until a service is taught to use it.
var (
	nodeFields = []string{"ID", "Dir", "Folder", "Listen", "Peers", "Cluster", "TLS", "Insecure", "Network", "Logger"}
	hostFields = []string{"Application", "Shared", "Check", "StallTimeout", "SegmentBytes"}

	fixedFields    = slices.Concat(nodeFields, hostFields)
	dynamicFields  = slices.Concat(nodeFields, hostFields, []string{"Join"})
	detectorFields = slices.Concat(nodeFields, []string{"Join"})
)

// check returns an error if c lacks its own address, or sets a field other than
// those that the service uses.
func check(service string, c Config, used []string) error {
	var unused []string
	for field, value := range reflect.ValueOf(c).Fields() {
		if isSet(value) && !slices.Contains(used, field.Name) {
			unused = append(unused, field.Name)
		}
	}
	var wrong []error
	if len(unused) > 0 {
		wrong = append(wrong, fmt.Errorf("the service does not use %s: leave unset", strings.Join(unused, ", ")))
	}
	if c.Peers[c.ID] == "" {
		wrong = append(wrong, fmt.Errorf("no address for this node (ID %d) in Peers %q: add it", c.ID, c.Peers))
	}
	if len(wrong) > 0 {
		return fmt.Errorf("tenet: configuration of %s: %w", service, errors.Join(wrong...))
	}
	return nil
}

// isSet reports whether a field asks for anything. An empty list does not, even
// if it is not nil, as when it was parsed from an empty environment variable.
func isSet(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Slice, reflect.Map:
		return v.Len() > 0
	case reflect.Struct:
		for _, field := range v.Fields() {
			if isSet(field) {
				return true
			}
		}
		return false
	default:
		return !v.IsZero()
	}
}

// shared returns the settings of c, with the service's name and more. A data
// directory or peer of another service is then rejected, even if both have the
// same Config.Application.
func shared(service string, c Config, more ...host.Setting) []host.Setting {
	return slices.Concat(c.Shared, []host.Setting{{Name: "tenet service", Value: service}}, more)
}

// hostConfig returns the configuration of a host that runs only this service.
// The group ID is a shared setting, because with another one the service would
// start empty and ignore its peers.
func hostConfig(service string, group uint64, c Config) host.Config {
	c.Shared = shared(service, c, host.Setting{Name: "group ID", Value: fmt.Sprint(group)})
	return host.Config{
		ID: c.ID, Cluster: cmp.Or(c.Cluster, "tenet"), Dir: c.Dir, Folder: c.Folder,
		Listen: cmp.Or(c.Listen, c.Peers[c.ID]), Peers: c.Peers, Join: c.Join, TLS: c.TLS, Insecure: c.Insecure, Network: c.Network,
		Application: cmp.Or(c.Application, service), Shared: c.Shared, Check: c.Check,
		StallTimeout: c.StallTimeout, SegmentBytes: c.SegmentBytes, Logger: c.Logger, Dedicated: true,
	}
}
