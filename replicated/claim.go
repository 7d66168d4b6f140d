package replicated

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
)

// claim rejects the data directory of another application. Without
// Config.Application, the application in group 1 names the directory, so that
// Start and Open agree on the name.
func (s *Server) claim(n *Node) error {
	if n.number != 1 || s.config.Application != "" && !s.derived {
		return nil
	}
	name := Config{}.of(n.app).Application
	return s.host.Claim(name, func() error {
		why := ""
		if groups := s.host.Recorded(); s.derived && !slices.Contains(groups, 1) {
			why = fmt.Sprintf("it has only the groups %v", groups)
		} else if app, ok := n.app.(rsm.Recognizer); ok && foreign(app, n.group.Storage()) {
			why = name + " recognizes none of the commands in its log"
		} else {
			return nil
		}
		return fmt.Errorf("replicated: %w: the data directory seems to belong to an application other than %s: %s; "+
			"correct the directory, or set Config.Application to adopt it", host.ErrSettings, name, why)
	})
}

// foreign reports whether a log has commands, and app recognizes none. A log with
// a snapshot is left to Restore, since it may have only a few commands.
func foreign(app rsm.Recognizer, storage machine.Durable) (found bool) {
	if keeper, ok := storage.(machine.BlobKeeper); ok && len(keeper.Blobs()) > 0 {
		return false
	}
	for _, entries := range storedEntries(storage) {
		for e := range entries.Committed() {
			entry, _ := rsm.DecodeEntry(e.Data) // those of the log itself are no commands
			if c, ok := entry.(rsm.Command); ok && c.Data != "" {
				if app.Recognizes(c.Data) {
					return false
				}
				found = true
			}
		}
	}
	return found
}
