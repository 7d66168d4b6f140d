// Package unblock removes the files with which a stopped node keeps itself from
// starting or serving. It is the command "tenet node unblock".
//
// Each such file is evidence that protects a cluster. So a removal first checks that
// the node is stopped, and that the data directory is in the state that the operator
// has named. It never touches the node's identity, log or snapshots itself.
package unblock

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/host/disk"
)

// Config describes one removal.
type Config struct {
	// Folder is the data directory.
	Folder disk.Folder
	// Dial connects to a node of another cluster, to see whether it still runs. If it
	// is nil, that check is skipped.
	Dial func(ctx context.Context, address string) (net.Conn, error)
	// Confirm gets a description of the removal and its risk, after all checks have
	// passed. An error cancels the removal.
	Confirm func(description string) error
}

// ErrResponds means that a node of the cluster that has stopped this one may still run.
var ErrResponds = errors.New("the other cluster may still run")

// A Reason is one state in which a node does not start or serve.
type Reason struct {
	// Name is the argument of the command, and Summary its line in the help.
	Name, Summary string
	// check fails unless the data directory is in this state.
	check func(context.Context, Config) (removal, error)
}

// A removal is what a check has found.
type removal struct {
	// what names the files, and risk says what the operator must know to be true.
	what, risk string
	remove     func() error
}

// Reasons lists all reasons.
func Reasons() []Reason {
	return []Reason{
		{"rivals", "the node was stopped for another cluster, which is gone for good", checkRivals},
		{"overtaken", "an old copy of a former only voter is to run all the same", checkOvertaken},
		{"history", "a cluster on disk snapshots is to start, only so that its data can be read", checkHistory},
		{"corrupt", "a metadata file that the node can learn again is corrupt, and so is its copy", checkCorrupt},
		{"quarantine", "a quarantined node has the only correct state, and is to be recovered", checkQuarantine},
		{"replay", "the next start is to accept that the logged commands have other results", checkReplay},
		{"log", "the next start of a single node is to drop the corrupt end of its log", checkLog},
		{"results", "a disk error keeps the node from reading its record of results", checkResults},
		{"schemes", "a member of tenet-kv has missed a peer's change from https to http", checkSchemes},
	}
}

// Run removes the files that block the node for the named reason. It changes nothing
// if a check fails. After an error during the removal, call it again.
func Run(ctx context.Context, c Config, name string) (err error) {
	reason, err := named(name)
	if err != nil {
		return err
	}
	unlock, err := c.Folder.Lock()
	if errors.Is(err, disk.ErrLocked) {
		return fmt.Errorf("nothing was done: %w: stop the node first", err)
	} else if err != nil {
		return fmt.Errorf("nothing was done: %w", err)
	}
	defer func() { err = errors.Join(err, unlock()) }()

	found, err := reason.check(ctx, c)
	if err != nil {
		return fmt.Errorf("nothing was done: %w", err)
	}
	if err := c.Confirm(fmt.Sprintf("This removes %s.\n%s\n", found.what, found.risk)); err != nil {
		return err
	}
	if err := found.remove(); err != nil {
		return fmt.Errorf("remove %s: %w", found.what, err)
	}
	return c.Folder.Sync()
}

func named(name string) (Reason, error) {
	var names []string
	for _, r := range Reasons() {
		if r.Name == name {
			return r, nil
		}
		names = append(names, r.Name)
	}
	return Reason{}, fmt.Errorf("the reason is %q, expected one of %s", name, strings.Join(names, ", "))
}

// existingSub opens a subdirectory. Unlike Folder.Sub, it returns nil for a missing one.
func existingSub(folder disk.Folder, name string) (disk.Folder, error) {
	subs, err := folder.Subs()
	if err != nil || !slices.Contains(subs, name) {
		return nil, err
	}
	return folder.Sub(name)
}
