package grpcbalance

import (
	"encoding/json"
	"reflect"
	"slices"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
)

// keepBalancer returns options whose default service config has a balancer: its
// own, or else that of an earlier config. The first option that is a config has one.
//
// gRPC uses only the last config. So one with just a retryPolicy would undo [With],
// and the client would send all calls to its first server.
func keepBalancer(options []grpc.DialOption) []grpc.DialOption {
	options = slices.Clone(options)
	var balancers []json.RawMessage
	for i, option := range options {
		text := serviceConfigOf(option)
		var selection struct {
			LoadBalancingConfig []json.RawMessage
			LoadBalancingPolicy string
		}
		if json.Unmarshal(text, &selection) != nil {
			continue // it is another option, or gRPC will say what is wrong
		}
		switch {
		case len(selection.LoadBalancingConfig) > 0:
			balancers = selection.LoadBalancingConfig
		case selection.LoadBalancingPolicy == "":
			options[i] = withBalancers(text, balancers)
		}
	}
	return options
}

// withBalancers returns the option for a valid service config with other balancers.
func withBalancers(config []byte, balancers []json.RawMessage) grpc.DialOption {
	// All parts have been parsed before, so no step can fail.
	var fields map[string]json.RawMessage
	_ = json.Unmarshal(config, &fields)
	if fields == nil { // the config is null
		fields = map[string]json.RawMessage{}
	}
	fields["loadBalancingConfig"], _ = json.Marshal(balancers)
	text, _ := json.Marshal(fields)
	return grpc.WithDefaultServiceConfig(string(text))
}

// serviceConfigOf returns the valid default service config that an option sets, or nil.
//
// gRPC shows neither an option's content nor a client's balancer. So this reads an
// unexported field of a client that never connects. A test fails if it is renamed.
func serviceConfigOf(option grpc.DialOption) []byte {
	client, err := grpc.NewClient("passthrough:///unused", grpc.WithTransportCredentials(insecure.NewCredentials()), option)
	if err != nil {
		return nil
	}
	defer func() { _ = client.Close() }() // it fails only if called twice
	v := reflect.ValueOf(client).Elem()
	for _, name := range []string{"dopts", "defaultServiceConfigRawJSON"} {
		if v.Kind() != reflect.Struct {
			return nil
		}
		v = reflect.Indirect(v.FieldByName(name))
	}
	if v.Kind() != reflect.String {
		return nil
	}
	return []byte(v.String())
}
