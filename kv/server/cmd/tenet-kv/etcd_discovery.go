package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"
	"go.etcd.io/etcd/client/pkg/v3/types"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3discovery"
	"go.uber.org/zap"

	"github.com/tenet-go/tenet/kv/server/internal/member"
)

// resolver is the part of net.Resolver that discovery uses.
type resolver interface {
	LookupSRV(ctx context.Context, service, proto, name string) (string, []*net.SRV, error)
	LookupHost(ctx context.Context, host string) ([]string, error)
}

// discovery holds the flags that replace --initial-cluster.
type discovery struct {
	dns              resolver
	domain, suffix   string
	token, endpoints string
	secure           clientv3.SecureConfig
	login            clientv3.AuthConfig
}

func (d *discovery) register(f *pflag.FlagSet) {
	d.dns = net.DefaultResolver
	f.StringVar(&d.domain, "discovery-srv", "", "`domain` whose SRV records list the initial members")
	f.StringVar(&d.suffix, "discovery-srv-name", "", "`suffix` of the service name in the SRV records")
	f.StringVar(&d.token, "discovery-token", "", "`token` under which the initial members register at --discovery-endpoints")
	f.StringVar(&d.endpoints, "discovery-endpoints", "", "client `URLs` of the cluster that serves discovery")
	f.StringVar(&d.secure.Cacert, "discovery-cacert", "", "CA `file` for --discovery-endpoints")
	f.StringVar(&d.secure.Cert, "discovery-cert", "", "client certificate `file` for --discovery-endpoints")
	f.StringVar(&d.secure.Key, "discovery-key", "", "private key `file` for --discovery-cert")
	f.BoolVar(&d.secure.InsecureSkipVerify, "discovery-insecure-skip-tls-verify", false, "accept any certificate of --discovery-endpoints")
	f.BoolVar(&d.secure.InsecureTransport, "discovery-insecure-transport", true, "set it to false to use TLS for --discovery-endpoints without a scheme")
	f.StringVar(&d.login.Username, "discovery-user", "", "`user` for --discovery-endpoints")
	f.StringVar(&d.login.Password, "discovery-password", "", "`password` of --discovery-user")
}

// discover sets --initial-cluster for a first start, if discovery is configured.
func (e *etcdFlags) discover(ctx context.Context) error {
	d := &e.discovery
	switch {
	case (d.token == "") != (d.endpoints == ""):
		return errors.New("--discovery-token and --discovery-endpoints must be set together")
	case d.domain == "" && d.token == "":
		return nil
	case e.initialCluster != "" || d.domain != "" && d.token != "":
		return errors.New("--initial-cluster, --discovery-srv and --discovery-token exclude each other: set one of them")
	}
	own, err := member.Address(e.peerURLs)
	switch {
	case err != nil:
		return fmt.Errorf("discovery needs --initial-advertise-peer-urls: %w", err)
	case d.domain != "":
		return e.discoverInDNS(ctx, own)
	default:
		return e.discoverAtService(ctx, own)
	}
}

// discoverInDNS reads SRV records. They have no member names, so node IDs are
// derived without names.
func (e *etcdFlags) discoverInDNS(ctx context.Context, own string) error {
	d, service, scheme := &e.discovery, "etcd-server", "http://"
	if isSecure(e.peerURLs[0]) {
		service, scheme = "etcd-server-ssl", "https://"
	}
	if d.suffix != "" {
		service += "-" + d.suffix
	}
	_, records, err := d.dns.LookupSRV(ctx, service, "tcp", d.domain)
	if err != nil {
		return fmt.Errorf("--discovery-srv: %w", err)
	}
	e.unnamed, e.peerURLs = true, nil
	for _, r := range records {
		address := net.JoinHostPort(strings.TrimSuffix(r.Target, "."), strconv.Itoa(int(r.Port)))
		name := address
		if d.sameEndpoint(ctx, address, own) {
			name, e.peerURLs = e.name, append(e.peerURLs, scheme+address)
		}
		e.initialCluster += name + "=" + scheme + address + ","
	}
	if len(e.peerURLs) != 1 {
		return fmt.Errorf("%d SRV records of _%s._tcp.%s lead to this member's address %s, expected 1", len(e.peerURLs), service, d.domain, own)
	}
	return nil
}

// sameEndpoint reports whether two valid addresses resolve to a common one.
func (d *discovery) sameEndpoint(ctx context.Context, a, b string) bool {
	resolve := func(address string) []string {
		host, port, _ := net.SplitHostPort(address)
		ips, _ := d.dns.LookupHost(ctx, host) // another member may have no address yet
		all := []string{address}
		for _, ip := range ips {
			all = append(all, net.JoinHostPort(ip, port))
		}
		return all
	}
	others := resolve(b)
	return slices.ContainsFunc(resolve(a), func(address string) bool { return slices.Contains(others, address) })
}

// discoverAtService registers this member with etcd's v3 discovery protocol, and
// waits for the other initial members.
func (e *etcdFlags) discoverAtService(ctx context.Context, own string) error {
	d := &e.discovery
	config := &v3discovery.DiscoveryConfig{Token: d.token, ConfigSpec: clientv3.ConfigSpec{
		Endpoints: strings.Split(d.endpoints, ","), Secure: &d.secure, Auth: &d.login,
		DialTimeout: 10 * time.Second, RequestTimeout: 10 * time.Second, KeepAliveTime: 10 * time.Second, KeepAliveTimeout: 10 * time.Second,
	}}
	e.token = d.token
	id, entry := types.ID(e.id(e.name, own)), e.name+"="+strings.Join(e.peerURLs, ","+e.name+"=")
	e.config.Node.Logger.Info("waiting for the initial members to register", "endpoints", d.endpoints)
	var members string
	done := make(chan error, 1)
	go func() { // it cannot be canceled, but the program exits when ctx is done
		var err error
		members, err = v3discovery.JoinCluster(zap.NewNop(), config, id, entry)
		done <- err
	}()
	select {
	case err := <-done:
		e.initialCluster = members
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}
