package replicated

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/replicated/internal/session"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

const (
	// shortIdle is in milliseconds. A session must outlive the commit of an entry.
	shortIdle = 100
)

// checkNewLimits validates the limits that replace those of a backup.
func checkNewLimits(l rsm.Limits) error {
	if l.Outstanding > session.MaxOutstanding {
		return fmt.Errorf("the value of Limits.Outstanding is %d, expected 1 to %d", l.Outstanding, uint64(session.MaxOutstanding))
	}
	return nil
}

// shared returns the settings that the host stores and compares. Names and values
// are part of the disk and wire formats.
func (c *Config) shared() []host.Setting {
	return slices.Concat(c.Shared, []host.Setting{
		{Name: "Limits.Sessions", Value: fmt.Sprint(c.Limits.Sessions)},
		{Name: "Limits.Outstanding", Value: fmt.Sprint(c.Limits.Outstanding)},
		{Name: "Limits.Idle", Value: fmt.Sprint(c.Limits.Idle)},
	})
}

// checkFirstStart is the host's Check.
func (c *Config) checkFirstStart(id host.Identity) error {
	if c.Limits.Idle < shortIdle { // which tests may want
		c.Logger.Warn("Limits.Idle is so short that sessions may expire during a command", "milliseconds", c.Limits.Idle)
	}
	if c.Limits.Outstanding > session.MaxOutstanding {
		c.Logger.Warn("Limits.Outstanding is above 2^47, so remote clients and Lead will be refused", "outstanding", c.Limits.Outstanding)
	}
	if len(id.Nodes) > replog.MostMembers {
		return fmt.Errorf("there are %d Peers, expected at most %d: add the others as learners", len(id.Nodes), replog.MostMembers)
	}
	if c.Check != nil {
		return atStart(0, "Config.Check", func() error { return c.Check(id) })
	}
	return nil
}

// of returns c as the configuration of a node that runs only app.
func (c Config) of(app rsm.StateMachine) Config {
	if app == nil {
		c.Check = func(host.Identity) error { return errors.New("there is no application to start: app is nil") }
	}
	if named, ok := app.(rsm.Named); ok && c.Application == "" {
		c.Application = named.ApplicationName()
	}
	c.creation.Delay = initDelay(app)
	_, c.setsDatabaseAside = app.(interface{ SetsDatabaseAside(private.Key) })
	return c
}

// describe adds the cluster's identity and the warnings to a status.
func (n *Node) describe(s *Status) {
	id := n.identity()
	s.FirstNodes, s.Origin, s.Warnings = slices.Clone(id.Nodes), id.Origin, append(n.host.Problems(), n.roster.Problems()...)
	s.ClusterID = n.host.Identity().ClusterID
	if why := n.waiting(); why != nil {
		s.Waiting = why.Error()
	}
	if why := n.renumberGate.Delayed(); why != "" {
		s.Warnings = append(s.Warnings, why)
	}
	if s.Paused { // which reports the stalled disk already
		s.Warnings = slices.DeleteFunc(s.Warnings, func(w string) bool { return strings.HasPrefix(w, "a write has waited for the disk") })
	}
	if err := n.serviceProblem(); err != nil {
		s.Warnings = append(s.Warnings, err.Error())
	}
	if err := n.room.Problem(); err != nil {
		s.Warnings = append(s.Warnings, err.Error())
	}
	if full, err := n.storeProblem(); err != nil {
		s.Warnings = append(s.Warnings, err.Error())
		s.StoreFull = full
	}
	if why := n.refusesClients(); why != nil && !errors.Is(why, transport.Busy) {
		s.PortClosed = why.Error()
	}
	s.CertificateExpires, s.CertificateProblem = n.host.Internal(private.Key{}).CertificateExpiry()
	s.SnapshotsReplaced = n.scrubber.Replaced()
	for _, problem := range []*string{n.snapshotStore.Problem(), n.snapshotTaker.Failure(), n.applier.Lacking.Load()} {
		if problem != nil && !n.views.Current().Witness {
			s.Warnings = append(s.Warnings, *problem)
		}
	}
}
