package grpcbalance

import (
	"bytes"
	"encoding/json"
	"fmt"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/grpclog"
	"google.golang.org/grpc/resolver"
	"google.golang.org/grpc/serviceconfig"

	"github.com/tenet-go/tenet/balance"
)

// With returns a dial option that balances requests as c specifies. It sets the
// default service config; if you have your own, select the balancer there
// instead. grpc.NewClient returns an error if c is invalid.
func With(c balance.Config) grpc.DialOption {
	text, err := json.Marshal(inJSON(&c))
	if err != nil { // a LoadFactor that is not finite
		// The error of ParseConfig repeats this key, so it is spelled as the field is.
		text = []byte(`{"LoadFactor":"not finite"}`)
	}
	return grpc.WithDefaultServiceConfig(fmt.Sprintf(`{"loadBalancingConfig":[{%q:%s}]}`, Name, text))
}

// inJSON returns a view of c in which durations are strings such as "30s".
func inJSON(c *balance.Config) any {
	return &struct {
		*balance.Config
		SlowStart, EjectFor, MaxEjectFor, Decay *duration
	}{c, (*duration)(&c.SlowStart), (*duration)(&c.EjectFor), (*duration)(&c.MaxEjectFor), (*duration)(&c.Decay)}
}

type duration time.Duration

func (d *duration) MarshalText() ([]byte, error) { return []byte(time.Duration(*d).String()), nil }

func (d *duration) UnmarshalText(text []byte) error {
	parsed, err := time.ParseDuration(string(text))
	*d = duration(parsed)
	return err
}

type config struct {
	serviceconfig.LoadBalancingConfig
	balance.Config
}

// ParseConfig ignores unknown fields, as gRPC requires: a service config may be
// written for a later version. It logs a warning, in case one is misspelled.
func (builder) ParseConfig(text json.RawMessage) (serviceconfig.LoadBalancingConfig, error) {
	var c config
	if err := json.Unmarshal(text, inJSON(&c.Config)); err != nil {
		return nil, fmt.Errorf("grpcbalance: %w", err)
	}
	strict := json.NewDecoder(bytes.NewReader(text))
	strict.DisallowUnknownFields()
	if err := strict.Decode(inJSON(new(balance.Config))); err != nil {
		grpclog.Component(Name).Warningf("ignoring a part of the service config: %v", err)
	}
	_, err := balance.NewWithConfig(nil, c.Config)
	return c, err
}

type backendKey struct{}

// Endpoint returns a resolver endpoint with the address, weight and zone of b.
// Endpoints created in other ways have weight 1 and no zone.
func Endpoint(b balance.Backend) resolver.Endpoint {
	e := resolver.Endpoint{Addresses: []resolver.Address{{Addr: b.Address}}}
	e.Attributes = e.Attributes.WithValue(backendKey{}, b)
	return e
}
