package server

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"syscall"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/roster"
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

// setStoreAside renames the database of a named node that is about to set its files
// aside. The database goes first: the node forgets the suffix once it has renamed
// the rest, and the cluster's state would then overwrite the database.
func (c *Config) setStoreAside() (err error) {
	if !c.named() {
		return nil
	}
	dir := filepath.Join(c.Node.Dir, storeDir)
	info, err := os.Lstat(dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	case !info.IsDir(): // a symbolic link keeps the database on another volume
		return nil
	}
	folder, err := disk.OS(c.Node.Dir)
	if err != nil {
		return err
	}
	unlock, err := folder.Lock()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, unlock()) }()
	suffix, err := roster.PendingAside(folder)
	if err != nil || suffix == "" {
		return err
	}
	err = renameStore(dir, dir+suffix)
	if errors.Is(err, syscall.EBUSY) {
		c.Node.Logger.Warn("the database is a mount point, so it is not set aside, and the cluster's state replaces it", "directory", dir)
		return nil
	} else if err != nil {
		return fmt.Errorf("set the database aside: %w", err)
	}
	return folder.Sync()
}

// renameStore renames a closed database, unless an earlier start has done that. The
// database at from is then the empty one that the earlier start has created.
func renameStore(from, to string) error {
	if _, err := os.Lstat(to); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	folder, err := disk.OS(from)
	if err != nil {
		return err
	}
	// A server that stops unlocks the data directory before it closes the database.
	unlock, err := folder.Lock()
	if err != nil {
		return err
	}
	// Windows does not rename a directory that has an open file.
	if err := unlock(); err != nil {
		return err
	}
	return os.Rename(from, to)
}
