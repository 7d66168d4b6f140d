package bare

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/machine"
)

// stored is the model of a data directory: what the host has acknowledged, and what
// it may have stored besides.
type stored struct {
	// hasCluster means that the node is no longer empty.
	hasCluster bool
	groups     map[uint64]*storedGroup
	// nextGroup is the ID for CreateGroup.
	nextGroup uint64
	// met has the peers whose messages have arrived.
	met []machine.NodeID
	// degraded means that the host has warned of an address or a copy that it could not store.
	degraded bool
}

type storedGroup struct {
	// states has the acknowledged state, and then those that were written later.
	states []state
	// These record calls that have succeeded, except that doomed records an attempt
	// to destroy the group.
	opened, created, confirmed, quarantined, doomed, destroyed bool
}

// The first group has the blobs and the messages.
const firstGroup, blobDir = 1, "blobs-1"

// newStored has groups below, among and above those that are created: 10, 12 and so on.
func newStored() *stored {
	s := &stored{groups: map[uint64]*storedGroup{}, nextGroup: 10}
	for _, id := range []uint64{firstGroup, 2, 11, 1001} {
		s.groups[id] = &storedGroup{states: []state{{}}}
	}
	return s
}

func (s *stored) ids() []uint64 { return slices.Sorted(maps.Keys(s.groups)) }

func (s *stored) clone() *stored {
	c := *s
	c.groups = map[uint64]*storedGroup{}
	for id, g := range s.groups {
		c.groups[id] = new(*g) // no element of states is overwritten
	}
	return &c
}

func (g *storedGroup) acknowledge(s state) { g.states = g.states[max(slices.Index(g.states, s), 0):] }

// check returns an error unless a group may recover this storage.
func (g *storedGroup) check(s *storage) error {
	if !s.complete() || !slices.Contains(g.states, s.last.State) {
		return fmt.Errorf("its last record is %v, expected %+v or one of %d later states", s.last, g.states[0], len(g.states)-1)
	}
	return nil
}

// inspect checks what a power loss at this moment would leave, on a copy of the disk.
func (n *node) inspect() {
	if n.Killed() || !n.stored.hasCluster {
		return
	}
	c, want := n.c, n.stored.clone()
	d := n.Machine.Disk.Folder().(interface{ Fork(uint64) *disktest.Disk }).Fork(n.Rand().Uint64())
	d.Crash()
	lost := "no file"
	if !want.degraded && c.oneIn(2) {
		lost = pick(c, "IDENTITY", "PEERS", "ADDRESSES", "NODE-SETTINGS", "NODE-GROUPS")
		_ = d.Folder().Remove(lost) // it may not exist
	}
	c.inspector.Go(func() {
		root := c.inspector.Mount(d)
		h, err := host.Open(host.Config{Offline: true, Logger: c.inspector.Logger, Folder: root, Network: c.inspector.Network, SegmentBytes: int64(c.w.Int("segment-bytes"))})
		if err == nil {
			err = errors.Join(want.check(h, root), h.Close())
		}
		if err != nil {
			c.w.Failf(durability, "if %s loses power now, and %s is deleted: %v", n.Name, lost, err)
		}
	})
}

func (s *stored) check(h *host.Host, root disk.Folder) error {
	if log := h.Log(); log.Corrupt || log.Truncated {
		return fmt.Errorf("the log reports corruption: %s", log.Recovery)
	}
	peers, err := readFile(root, "PEERS")
	if errors.Is(err, fs.ErrNotExist) {
		peers, _ = readFile(root, "PEERS.copy") // then it has no peers
	}
	for _, id := range s.met {
		if !bytes.Contains(peers, fmt.Appendf(nil, `"%d":`, id)) {
			return fmt.Errorf("the data directory of node %d is forgotten", id)
		}
		if h.AddressOf(id) == "" && !s.degraded {
			return fmt.Errorf("the address of node %d is forgotten", id)
		}
	}
	for _, id := range s.ids() {
		if err := s.groups[id].checkOn(h, root, id); err != nil {
			return fmt.Errorf("group %d: %w", id, err)
		}
	}
	return nil
}

func (g *storedGroup) checkOn(h *host.Host, root disk.Folder, id uint64) error {
	if g.doomed && h.Destroyed(id) {
		return nil
	}
	recovered, err := h.Recover(host.GroupConfig{ID: id, Protocol: protocol{id: id}, Codec: protocol{}})
	if err != nil {
		return err
	}
	_, created := h.GroupIdentity(id)
	reason, err := h.Quarantined(id)
	switch {
	case err != nil:
		return err
	case g.destroyed:
		return errors.New("it is no longer destroyed")
	case g.created != created:
		return fmt.Errorf("created is %v, expected %v", created, g.created)
	case g.quarantined && reason == "":
		return errors.New("its quarantine is forgotten")
	case g.confirmed && h.Settings()[fmt.Sprintf("group %d: %s", id, setting.Name)] != setting.Value:
		return errors.New("its setting is forgotten")
	}
	s := storageOf(recovered.Storage())
	has := s.last.State
	return errors.Join(g.check(s), checkBlob(recovered, root, has.Own, has.Own.Size), checkBlob(recovered, root, has.Incoming, has.Got))
}

// checkBlob returns an error unless the first size bytes of a blob are there.
func checkBlob(g *host.Group, root disk.Folder, b machine.Blob, size uint64) error {
	if size == 0 {
		return nil
	}
	if size == b.Size {
		r, err := g.OpenBlob(b)
		if err != nil {
			return err
		}
		_, err = io.Copy(io.Discard, r) // which verifies it
		return errors.Join(err, r.Close())
	}
	dir, names := list(root, blobDir)
	for _, name := range names {
		if got, err := readFile(dir, name); err != nil || bytes.HasPrefix(got, content(b.Index, size)) {
			return err
		}
	}
	return fmt.Errorf("no file has the first %d bytes of %v", size, b)
}

// list returns a subdirectory of a healthy disk, and its files.
func list(root disk.Folder, name string) (dir disk.Folder, names []string) {
	dir, err := root.Sub(name)
	if err == nil {
		names, err = dir.Names()
	}
	if err != nil {
		panic(err)
	}
	return dir, names
}

func readFile(dir disk.Folder, name string) ([]byte, error) {
	f, err := dir.Open(name)
	if err != nil {
		return nil, err
	}
	b, err := io.ReadAll(io.NewSectionReader(f, 0, 1<<30))
	return b, errors.Join(err, f.Close())
}
