package unblock

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/internal/roster"
)

// This file has the reasons that are about the node's own data.

const settingsFile = "NODE-SETTINGS"

// checkCorrupt finds the metadata files that were read, and are corrupt. The identity and
// the list of groups are not among them, because nothing can replace those.
func checkCorrupt(_ context.Context, c Config) (removal, error) {
	var corrupt []string
	for _, name := range []string{datadir.PeersFile, "ADDRESSES", settingsFile, datadir.HistoryFile, "PEER-SCHEMES"} {
		_, err := metafile.Read(c.Folder, name)
		if errors.Is(err, metafile.ErrCorrupt) {
			corrupt = append(corrupt, name)
		} else if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return removal{}, err
		}
	}
	_, err := roster.ReadHolds(c.Folder)
	corruptRoster := errors.Is(err, metafile.ErrCorrupt)
	if err != nil && !corruptRoster {
		return removal{}, err
	}

	var what []string
	for _, name := range corrupt {
		what = append(what, name, name+metafile.CopySuffix)
	}
	if corruptRoster {
		what = append(what, rosterRecord)
	}
	if len(what) == 0 {
		return removal{}, errors.New("none of the files that the node can learn again is corrupt")
	}
	remove := func() (err error) {
		for _, name := range corrupt {
			err = errors.Join(err, metafile.Remove(c.Folder, name))
		}
		if corruptRoster {
			err = errors.Join(err, roster.Forget(c.Folder))
		}
		return err
	}
	return removal{
		what:   strings.Join(what, ", "),
		risk:   "The node learns their content again, so start it with the correct name, peers and settings. Check the disk.",
		remove: remove,
	}, nil
}

func checkHistory(_ context.Context, c Config) (removal, error) {
	if _, err := metafile.Read(c.Folder, datadir.HistoryFile); err != nil {
		return removal{}, err
	}
	numbered, err := numbersItsWrites(c)
	if err != nil {
		return removal{}, err
	}
	if numbered {
		return removal{}, errors.New("a counter, a causal store and a kv/cluster cannot return to disk snapshots, " +
			`because a node would reuse the IDs of its lost writes: see "An old copy of a data directory" in docs/operate/failures.md`)
	}
	return removal{
		what:   datadir.HistoryFile + " and its copy",
		risk:   "Writes since the earliest snapshot may be lost. Do this on all nodes, before any of them starts.",
		remove: func() error { return metafile.Remove(c.Folder, datadir.HistoryFile) },
	}, nil
}

// storeCausalGroup is the directory of the causal keys of a kv/cluster.
const storeCausalGroup = "blobs-1073741824"

// numbersItsWrites reports whether the node is known to run a service in which each node
// numbers its own writes. Only package tenet records which service a host runs.
func numbersItsWrites(c Config) (bool, error) {
	subs, err := c.Folder.Subs()
	if err != nil {
		return false, err
	}
	var settings struct {
		Host map[string]string `json:"host"`
	}
	if err := metafile.ReadJSON(c.Folder, settingsFile, &settings); err != nil {
		return false, err
	}
	numbering := []string{"counter", "counter/named", "kv/causal"}
	return slices.Contains(subs, storeCausalGroup) || slices.Contains(numbering, settings.Host["tenet service"]), nil
}

var quarantineFile = regexp.MustCompile(`^QUARANTINE-\d+$`)

func checkQuarantine(_ context.Context, c Config) (removal, error) {
	names, err := c.Folder.Names()
	if err != nil {
		return removal{}, err
	}
	names = slices.DeleteFunc(names, func(name string) bool { return !quarantineFile.MatchString(name) })
	if len(names) == 0 {
		return removal{}, errors.New("the node is not quarantined")
	}
	var reasons strings.Builder
	for _, name := range names {
		reason, err := metafile.ReadPlain(c.Folder, name)
		if err != nil {
			return removal{}, err
		}
		fmt.Fprintf(&reasons, "%s: %s\n", name, strings.TrimSpace(string(reason)))
	}
	remove := func() (err error) {
		for _, name := range names {
			err = errors.Join(err, metafile.RemovePlain(c.Folder, name))
		}
		return err
	}
	return removal{
		what:   strings.Join(names, ", "),
		risk:   reasons.String() + "A majority has contradicted this node's state. Do not start it beside the other nodes.",
		remove: remove,
	}, nil
}
