package server

import (
	"cmp"
	"net"
	"strconv"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/tenet-go/tenet/kv/server/internal/meta"
	"github.com/tenet-go/tenet/machine"
)

func (c *Config) named() bool { return c.Node.Naming.Name != "" }

// advertisedURL returns the URL of a named node's client port. A port on all
// interfaces gets the host at which peers reach the node.
func (c *Config) advertisedURL(p clientPort) string {
	scheme, address := "http", p.Addr().String()
	if host, port, err := net.SplitHostPort(address); err == nil && net.ParseIP(host).IsUnspecified() {
		host, _, _ = net.SplitHostPort(cmp.Or(c.Node.Naming.Advertise, c.Node.Listen)) // replicated.Start checks it
		address = net.JoinHostPort(host, port)
	}
	if p.Addr().Network() == "unix" {
		scheme = "unix"
	}
	if p.secure {
		scheme += "s"
	}
	return scheme + "://" + address
}

// forgetFormerMembers deletes the metadata of named nodes that were removed,
// which happens without MemberRemove. It fails until this node is a voter, so
// that no node publishes a record before the others count it as a member.
func (s *Server) forgetFormerMembers() error {
	return s.updateMetadata(s.running, func(t *meta.Table) (meta.Changes, error) {
		if err := s.checkVoter(s.running); err != nil {
			return nil, err
		}
		changes := meta.Changes{}
		for key := range t.Under(memberPrefix) {
			id, _ := strconv.ParseUint(key, 10, 32) // 0 for lastAddedKey
			record, _ := readMember(t, machine.NodeID(id))
			// MemberAdd stores a record without a name before it adds the member.
			if _, member := s.findMember(id); !member && record.Name != "" {
				changes[memberKey(machine.NodeID(id))], changes[alarmKey(id, pb.AlarmType_NOSPACE)] = "", ""
			}
		}
		return changes, nil
	})
}
