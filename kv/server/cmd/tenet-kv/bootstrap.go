package main

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/tenet-go/tenet/kv/server/internal/member"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

const defaultPeerURL = "http://localhost:2380"

// bootstrap holds the flags with which etcd and etcdutl describe a member and
// its initial cluster.
type bootstrap struct {
	name, dataDir, initialCluster, token string
	peerURLs                             []string
	// unnamed means that members do not know each other's names.
	unnamed bool
}

// register adds --name, --data-dir, --initial-cluster, --initial-cluster-token
// and --initial-advertise-peer-urls, with etcd's defaults.
func (b *bootstrap) register(f *pflag.FlagSet) {
	f.StringVar(&b.name, "name", "default", "`name` of this member")
	f.StringVar(&b.dataDir, "data-dir", "", "data `directory` (default NAME.etcd)")
	f.StringVar(&b.initialCluster, "initial-cluster", "", "initial members as `name=URL,name=URL,...` (default: only this member)")
	f.StringVar(&b.token, "initial-cluster-token", "etcd-cluster", "`text` that distinguishes clusters with the same initial members")
	listVar(f, &b.peerURLs, "initial-advertise-peer-urls", nil, "peer `URLs` of this member (default: its entry in --initial-cluster, or http://localhost:2380)")
}

// dir returns the data directory.
func (b *bootstrap) dir() string { return cmp.Or(b.dataDir, b.name+".etcd") }

// members returns the peer URLs of each name in --initial-cluster, sorted.
func (b *bootstrap) members() (map[string][]string, error) {
	urls := map[string][]string{}
	if b.initialCluster == "" {
		if urls[b.name] = slices.Clone(b.peerURLs); len(b.peerURLs) == 0 {
			urls[b.name] = []string{defaultPeerURL}
		}
	}
	for entry := range strings.FieldsFuncSeq(b.initialCluster, func(r rune) bool { return r == ',' }) {
		name, url, found := strings.Cut(strings.TrimSpace(entry), "=")
		if !found {
			return nil, fmt.Errorf("--initial-cluster has the entry %q, expected NAME=URL", entry)
		}
		urls[name] = append(urls[name], url)
	}
	for name, all := range urls {
		slices.Sort(all)
		if _, err := member.Address(all); err != nil {
			return nil, fmt.Errorf("--initial-cluster: member %q: %w", name, err)
		}
	}
	return urls, nil
}

// own returns this member's peer URLs, which must be those in members.
func (b *bootstrap) own(members map[string][]string) ([]string, error) {
	urls := members[b.name]
	if urls == nil {
		return nil, fmt.Errorf("--initial-cluster has no member %q, expected an entry for --name", b.name)
	}
	if len(b.peerURLs) > 0 && !slices.Equal(urls, slices.Sorted(slices.Values(b.peerURLs))) {
		return nil, fmt.Errorf("--initial-advertise-peer-urls is %s, but --initial-cluster has %s for %q", strings.Join(b.peerURLs, ","), strings.Join(urls, ","), b.name)
	}
	return urls, nil
}

// id derives the node ID of an initial member. Nodes that disagree about the
// token or the members derive different sets of IDs, and so reject each other.
func (b *bootstrap) id(name, address string) machine.NodeID {
	if b.unnamed {
		name = ""
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q %q", b.token, name, address))
	return member.FirstDerivedID + machine.NodeID(binary.BigEndian.Uint32(sum[:]))%member.FirstDerivedID
}

// nodeConfig returns the ID, Dir and Peers of an initial member of a new or
// restored cluster. It does not touch the data directory.
func (b *bootstrap) nodeConfig() (replicated.Config, error) {
	c := replicated.Config{Dir: b.dir(), Peers: replicated.Peers{}, PeersAreHints: true}
	members, err := b.members()
	if err != nil {
		return c, err
	}
	if _, err := b.own(members); err != nil {
		return c, err
	}
	for name, urls := range members {
		address, _ := member.Address(urls) // members has checked them
		id := b.id(name, address)
		if c.Peers[id] != "" {
			return c, fmt.Errorf("two members of --initial-cluster get the node ID %d: choose another --initial-cluster-token", id)
		}
		if c.Peers[id] = address; name == b.name {
			c.ID = id
		}
	}
	return c, nil
}
