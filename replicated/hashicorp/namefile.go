package hashicorp

import (
	"maps"
	"slices"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/metafile"
)

// After a restart, a node knows its members at once, but applies the entries with
// their names only when it has a quorum. So a server keeps a copy of the names. The
// copy is in a subdirectory, because the host refuses unknown files at a first start.
const (
	namesFolder = "hashicorp"
	namesFile   = "NAMES"
)

// loadNames reads the copy. The server can run without it.
func (r *Raft) loadNames(folder disk.Folder) {
	stored, err := readNames(folder)
	if err != nil {
		r.config.Node.Logger.Warn("the stored server IDs cannot be read, so some are unknown until there is a quorum", "error", err)
		return
	}
	r.storedNames = stored
}

func readNames(folder disk.Folder) (names, error) {
	// Sub would create the directory, so look for it first.
	subs, err := folder.Subs()
	if err != nil || !slices.Contains(subs, namesFolder) {
		return nil, err
	}
	sub, err := folder.Sub(namesFolder)
	if err != nil {
		return nil, err
	}
	var stored names
	err = metafile.ReadJSON(sub, namesFile, &stored)
	return stored, err
}

// keepNames updates the copy until the server stops. It has a goroutine of its own,
// so that a slow disk delays no command.
func (r *Raft) keepNames() {
	written, warned := r.storedNames, false
	for running := true; running; {
		running = pause(r.running, r.electionTimeout()/10)
		known := r.memberNames()
		if len(known) == 0 || maps.Equal(known, written) {
			continue
		}
		err := r.writeNames(known)
		if err == nil {
			written = known
		} else if !warned {
			r.config.Node.Logger.Warn("the server IDs cannot be stored", "error", err)
		}
		warned = err != nil
	}
}

// memberNames returns the known names of the members. It returns none unless a node
// runs, because only that holds the lock of the data directory.
func (r *Raft) memberNames() names {
	n := r.node.Load()
	if n == nil || n.Err() != nil {
		return nil
	}
	known := names{}
	for _, m := range n.Members() {
		if name := r.name(n, m.ID); name != "" {
			known[m.ID] = name
		}
	}
	return known
}

func (r *Raft) writeNames(known names) error {
	folder, err := r.folder()
	if err != nil {
		return err
	}
	sub, err := folder.Sub(namesFolder)
	if err != nil {
		return err
	}
	return metafile.WriteJSON(sub, namesFile, known)
}
