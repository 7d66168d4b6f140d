package replicated

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/warnings"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// remains is the data directory of a stopped node.
type remains struct {
	host   *host.Host
	logger *slog.Logger
	// log is the protocol of the directory, and name its name, if it has one.
	log  replog.Protocol
	name string
	// groups are the applications, sorted by group ID.
	groups []*host.Group
	logs   []replog.Protocol // of each group
}

// examine opens a data directory and reads it as the node would. Without c.Log,
// it detects the log. Close the host after use.
func examine(c Config) (*remains, error) {
	h, err := host.Open(host.Config{Dir: c.Dir, Folder: c.Folder, Logger: c.Logger, Offline: true})
	if err != nil {
		return nil, err
	}
	r := &remains{host: h, logger: warnings.Logger(c.Logger)}
	if c.Log != nil {
		err = r.read(c.Log)
	} else {
		err = r.find()
	}
	if err != nil {
		return nil, errors.Join(err, h.Close())
	}
	return r, nil
}

// find reads the data directory with each known log until one succeeds.
func (r *remains) find() error {
	var failed []error
	for _, l := range logs {
		err := r.read(l.log)
		if err == nil {
			r.name = l.name
			return nil
		}
		failed = append(failed, fmt.Errorf("as %s: %w", l.name, err))
	}
	return errors.Join(failed...)
}

func (r *remains) read(log Log) (err error) {
	r.groups, r.logs = nil, nil
	if r.log, err = log(new(Config).logConfig(r.host.Identity())); err != nil {
		return err
	}
	for _, number := range r.host.Recorded() {
		id, _ := r.host.GroupIdentity(number)
		own, err := log(new(Config).logConfig(id))
		if err != nil {
			return err
		}
		g, err := r.host.Recover(host.GroupConfig{ID: number, Protocol: own, Codec: own.Codec()})
		if err != nil {
			return err
		}
		r.groups, r.logs = append(r.groups, g), append(r.logs, own)
	}
	return nil
}

// node returns the machine with which groups[i] would start.
func (r *remains) node(i int) replog.Node {
	var out machine.Output // what the node would do at once, if it ran
	return r.logs[i].Recover(r.host.Identity().Node, r.groups[i].Storage(), &out).(replog.Node)
}

// checkComplete refuses a node that has not received the cluster's data yet,
// after a repair or after it has joined. Alone, it would serve an empty or old
// state as if nothing were missing.
func (r *remains) checkComplete() error {
	id := r.host.Identity()
	empty, repairing := 0, false
	for i := range r.groups {
		m := r.node(i)
		if m.State().Last == 0 {
			empty++
		}
		if m, ok := m.(interface{ Repairing() bool }); ok && m.Repairing() {
			repairing = true
		}
	}
	const remedy = "recover another node, or restore a backup"
	switch {
	case id.Repaired && (empty > 0 || len(r.groups) == 0 || repairing):
		return fmt.Errorf("the repair of node %d is unfinished, so it lacks committed commands: %s", id.Node, remedy)
	case id.Joined() && empty == len(r.groups): // it need not be a member of every group
		return fmt.Errorf("node %d has joined the cluster, but has not received its data: %s", id.Node, remedy)
	}
	return nil
}

// storage returns what the directory has of an application, or nothing.
func (r *remains) storage(group uint64) machine.Durable {
	for i, number := range r.host.Recorded() {
		if number == group {
			return r.groups[i].Storage()
		}
	}
	return r.log.Empty(r.host.Identity().Node)
}

// rewrite replaces what the directory has of each application.
func (r *remains) rewrite(records map[uint64][]machine.Record) error {
	for i, group := range r.host.Recorded() {
		r.groups[i].Rewrite(records[group])
		delete(records, group)
	}
	for _, group := range slices.Sorted(maps.Keys(records)) { // of which only other nodes had something
		g, err := r.host.Recover(host.GroupConfig{ID: group, Protocol: r.log, Codec: r.log.Codec()})
		if err != nil {
			return err
		}
		g.Rewrite(records[group])
	}
	return nil
}

// survive returns the records with which each application continues without the
// lost nodes. others are the other surviving nodes.
func (r *remains) survive(others []*remains) (map[uint64][]machine.Record, error) {
	all := map[uint64][]machine.Record{}
	for _, from := range append([]*remains{r}, others...) {
		for _, group := range from.host.Recorded() {
			_, here := r.host.GroupIdentity(group)
			switch _, there := from.host.GroupIdentity(group); {
			case all[group] != nil:
				continue
			case r.host.Destroyed(group):
				r.logger.Warn("another survivor has a group that this node has destroyed or skipped, so it is not recovered",
					"group", group, "survivor", from.host.Identity().Node)
				continue
			case there && !here:
				return nil, fmt.Errorf("node %d has created group %d, and node %d has not: recover the former, or omit it to continue without that group",
					from.host.Identity().Node, group, r.host.Identity().Node)
			}
			storages := make([]machine.Durable, len(others))
			for i, o := range others {
				storages[i] = o.storage(group)
			}
			log := r.log
			if i := slices.Index(r.host.Recorded(), group); i >= 0 {
				log = r.logs[i]
			}
			records, err := log.Survive(r.storage(group), storages)
			var behind *replog.BehindError
			if errors.As(err, &behind) {
				return nil, fmt.Errorf("node %d has a more recent log of group %d than node %d: recover the former, and pass the latter as another survivor (flag --beside)",
					others[behind.Other].host.Identity().Node, group, r.host.Identity().Node)
			}
			if err != nil {
				return nil, err
			}
			all[group] = records
		}
	}
	return all, nil
}
