package unblock

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"regexp"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/fileerr"
	"github.com/tenet-go/tenet/internal/metafile"
	"github.com/tenet-go/tenet/internal/roster"
)

// This file has the reasons that are about the node's own data.

const settingsFile = "NODE-SETTINGS"

// The files of tenet-kv, which is a nested module.
const (
	schemesFile = "PEER-SCHEMES"
	forcedFile  = "FORCED-NEW-CLUSTER"
)

// checkCorrupt finds the metadata files that were read, and are corrupt. The identity and
// the list of groups are not among them, because nothing can replace those.
func checkCorrupt(_ context.Context, c Config) (removal, error) {
	var corrupt []string
	for _, name := range []string{datadir.PeersFile, "ADDRESSES", settingsFile, datadir.HistoryFile, schemesFile} {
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
	corruptForcing, err := hasCorruptForcing(c)
	if err != nil {
		return removal{}, err
	}

	var what []string
	for _, name := range corrupt {
		what = append(what, name, name+metafile.CopySuffix)
	}
	if corruptRoster {
		what = append(what, rosterRecord)
	}
	risk := "The node learns their content again, so start it with the correct name, peers and settings. Check the disk."
	if corruptForcing {
		what = append(what, forcedFile)
		risk += "\nThe next start with --force-new-cluster then removes all other members, so remove that flag unless you want this."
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
		if corruptForcing {
			err = errors.Join(err, metafile.RemovePlain(c.Folder, forcedFile))
		}
		return err
	}
	return removal{what: strings.Join(what, ", "), risk: risk, remove: remove}, nil
}

// hasCorruptForcing reports whether tenet-kv cannot decode its record of --force-new-cluster.
func hasCorruptForcing(c Config) (bool, error) {
	text, err := metafile.ReadPlain(c.Folder, forcedFile)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	} else if err != nil {
		return false, err
	}
	var forcing struct {
		Origin string `json:"origin"`
		Done   bool   `json:"done"`
	}
	return json.Unmarshal(text, &forcing) != nil, nil
}

func checkSchemes(_ context.Context, c Config) (removal, error) {
	_, err := metafile.Read(c.Folder, schemesFile)
	if errors.Is(err, fs.ErrNotExist) {
		return removal{}, errors.New("the node has stored no schemes of its peers")
	} else if err != nil {
		return removal{}, err
	}
	return removal{
		what:   schemesFile + " and its copy",
		risk:   "The member then trusts --initial-cluster, and dials without TLS where that has http. Give it the current URLs.",
		remove: func() error { return metafile.Remove(c.Folder, schemesFile) },
	}, nil
}

// checkResults finds the records of results that the disk fails to read. A corrupt one
// does not keep a node from starting.
func checkResults(_ context.Context, c Config) (removal, error) {
	groups, err := datadir.Groups(c.Folder)
	if err != nil {
		return removal{}, err
	}
	var paths []string
	var dirs []disk.Folder
	for _, group := range groups {
		name := fmt.Sprint("blobs-", group)
		dir, err := c.Folder.Sub(name)
		if err != nil {
			return removal{}, err
		}
		switch err := readThrough(dir, datadir.ResultsFile); {
		case err == nil, errors.Is(err, fs.ErrNotExist):
		case fileerr.CauseOf(err) == fileerr.Device, fileerr.CauseOf(err) == fileerr.Other:
			paths = append(paths, name+"/"+datadir.ResultsFile)
			dirs = append(dirs, dir)
		default: // such as a missing permission, whose remedy loses nothing
			return removal{}, err
		}
	}
	if len(paths) == 0 {
		return removal{}, errors.New("the node can read all its records of results")
	}
	remove := func() (err error) {
		for _, dir := range dirs {
			err = errors.Join(err, dir.Remove(datadir.ResultsFile), dir.Sync())
		}
		return err
	}
	return removal{
		what:   strings.Join(paths, ", "),
		risk:   "The next start cannot notice that a replay has other results, so start the build that ran last. Check the disk.",
		remove: remove,
	}, nil
}

// readThrough reads a whole file, and keeps none of it in memory.
func readThrough(dir disk.Folder, name string) (err error) {
	file, err := dir.Open(name)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	size, err := file.Size()
	if err != nil {
		return err
	}
	_, err = io.Copy(io.Discard, io.NewSectionReader(file, 0, size))
	return err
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
		what: datadir.HistoryFile + " and its copy",
		risk: "Start the nodes only to read their data: a new write can be lost, or make the replicas diverge.\n" +
			`A service with a log needs "tenet node recover" instead.`,
		remove: func() error { return metafile.Remove(c.Folder, datadir.HistoryFile) },
	}, nil
}

// numbersItsWrites reports whether the node is known to run a service in which each node
// numbers its own writes. Only package tenet records which service a host runs.
func numbersItsWrites(c Config) (bool, error) {
	groups, err := datadir.Groups(c.Folder)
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
	return slices.Contains(groups, datadir.StoreGroup) || slices.Contains(numbering, settings.Host["tenet service"]), nil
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
