package faultrun

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"time"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// Describe registers the program of a service under a unique name, and returns its
// check. It is for the initializer of a package variable. The settings are the
// service's defaults, with small log segments and busy clients, and then changes.
func Describe(name string, d *service.Description, changes service.Settings) Config {
	settings := d.Defaults()
	maps.Copy(settings, service.Settings{"segment-bytes": "65536", "think": "10ms"})
	maps.Copy(settings, changes)
	return Config{
		Program: processtest.Register(name, func(s *processtest.Settings) (processtest.Node, error) { return StartNode(d, settings, s) }),
		Nodes:   settings.Int("nodes"), Ready: HealthRequest, Time: 5 * time.Second, DeepTime: time.Hour,
		New: func() Workload { return &driver{d: d, settings: settings} },
	}
}

// HealthRequest is the request that a node of StartNode serves once it is healthy.
const HealthRequest = "health?"

// node is the processtest.Node of a description.
type node struct {
	service.Node
	d *service.Description
}

// StartNode starts the node of a process.
func StartNode(d *service.Description, settings service.Settings, s *processtest.Settings) (processtest.Node, error) {
	events, err := os.OpenFile(filepath.Join(s.Dir, eventFile), os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return nil, err
	}
	p := &service.Process{Settings: maps.Clone(settings), Config: d.Config(settings), Compute: func() {}}
	p.Config.ID, p.Config.Listen, p.Config.Peers = s.ID, s.Listen, s.Peers
	p.Config.Folder, p.Config.Network, p.Config.Logger = s.Folder, s.Network, s.Logger
	p.Report = func(event any) { appendEvent(events, d.EncodeEvent(s.ID, event)) }
	n, err := d.Start(p)
	return node{n, d}, err
}

func (n node) Close(ctx context.Context) error { return n.Shutdown(ctx) }

func (n node) Ask(ctx context.Context, request string) (string, error) {
	if request == HealthRequest {
		return "", n.Health(ctx)
	}
	return n.d.Serve(ctx, n.Node, request), nil
}

// driver is the service.Driver, and the Workload of a description.
type driver struct {
	d        *service.Description
	settings service.Settings
	cluster  *Cluster
	run      *service.Run
	work     *service.Workload
	events   eventReader
	// clients has those of the nodes, in order, and then any outside.
	clients []*service.Client
	remotes []service.Remote
	calm    bool
}

func (r *driver) Elapsed() time.Duration                   { return r.cluster.Elapsed() }
func (r *driver) Logf(format string, args ...any)          { r.cluster.Note(format, args...) }
func (r *driver) Serving() []machine.NodeID                { return r.Members() }
func (r *driver) Client(id machine.NodeID) *service.Client { return r.clients[id-1] }
func (r *driver) Calm() bool                               { return r.calm }

func (r *driver) Fail(_ service.Promise, property, message string) {
	r.cluster.Violate("%s: %s", property, message)
}

func (r *driver) Members() (ids []machine.NodeID) {
	for _, m := range r.cluster.Members {
		ids = append(ids, m.ID)
	}
	return ids
}

func (r *driver) Report() (string, evidence.Figures) {
	if r.work == nil {
		return "", nil
	}
	return r.work.Summary()
}

func (r *driver) Run(ctx context.Context, c *Cluster) error {
	return r.drive(ctx, c, func(ctx context.Context) {
		if r.run.Block(func() { c.Start(ctx) }); r.d.Dial != nil {
			r.connect(ctx)
		}
		r.exercise(ctx)
	})
}

// Stage is what a script of Drive works with.
type Stage struct {
	*service.Run
	Workload *service.Workload
	// Connect adds a client outside the cluster.
	Connect func(context.Context) *service.Client
	// Round runs all clients under faults for a time, and then checks the service.
	Round func(context.Context, time.Duration, []*processtest.Deck)
}

// Drive replaces Describe for a check that starts the nodes and chooses the faults
// itself. script runs in the driver's thread. Attend and Finish are not called.
func Drive(ctx context.Context, c *processtest.Cluster, d *service.Description, settings service.Settings, script func(context.Context, Stage)) error {
	r := &driver{d: d, settings: settings}
	return r.drive(ctx, &Cluster{Cluster: c, Config: Config{Timeout: processtest.HealTime}}, func(ctx context.Context) {
		script(ctx, Stage{r.run, r.work, r.connect, r.round})
	})
}

func (r *driver) drive(ctx context.Context, c *Cluster, script func(context.Context)) (err error) {
	if r.events.file, err = os.Create(filepath.Join(c.Dir, eventFile)); err != nil {
		return err
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	main := service.Thread{Turns: service.NewTurns(c.Random(100).Uint64()), Ended: ctx.Done()}
	r.cluster, r.run = c, &service.Run{Thread: main, Settings: r.settings, Driver: r, Patience: c.Config.Timeout}
	// Under the race detector, a busy machine needs seconds to dump a large replica.
	r.run.WorkTime = 8 * time.Second
	r.run.Outage = func(id machine.NodeID, during func()) {
		main.Block(c.Members[id-1].Kill)
		during()
		main.Block(func() { c.Members[id-1].Start(ctx) })
	}
	for _, m := range c.Members {
		r.clients = append(r.clients, &service.Client{Thread: main, Name: fmt.Sprint("node", m.ID), ID: m.ID, Stopping: ctx, Send: r.sender(m)})
	}
	main.Go(func() {
		defer stop()
		if r.work = r.d.New(r.run); r.work.Observe != nil {
			main.Turns.Before = r.observe
		}
		script(ctx)
	})
	main.Turns.Wait()
	for _, remote := range r.remotes {
		_ = remote.Close() // the nodes may be down
	}
	return r.events.file.Close()
}

func (r *driver) connect(ctx context.Context) *service.Client {
	r.run.Eventually(func() (err error) {
		r.run.Block(func() { err = r.dial(ctx) })
		return err
	})
	c := &service.Client{Thread: r.run.Thread, Name: fmt.Sprint("client", len(r.remotes)), Stopping: ctx, Local: r.remotes[len(r.remotes)-1]}
	r.clients = append(r.clients, c)
	return c
}

func (r *driver) dial(ctx context.Context) error {
	p := &service.Process{Settings: r.settings, Compute: func() {}}
	p.Config = replicated.Config{Peers: replicated.Peers{}, Network: transport.TCP, Logger: slog.New(slog.DiscardHandler)}
	p.Report = func(event any) { r.run.Resume(func() { r.work.Observe(0, event) }) }
	for _, m := range r.cluster.Members {
		p.Config.Peers[m.ID] = m.Address()
	}
	ctx, cancel := context.WithTimeout(ctx, processtest.AnswerTime)
	defer cancel()
	connected, err := r.d.Dial(ctx, p)
	if err == nil {
		r.remotes = append(r.remotes, connected)
	}
	return err
}

// sender returns the Client.Send of a node.
func (r *driver) sender(m *processtest.Member) func(context.Context, string, any, any) error {
	return func(ctx context.Context, op string, in, out any) error {
		return r.d.Send(op, in, out, func(request string) (string, error) {
			// A call keeps its own deadline, as it does in a simulation.
			timeout := processtest.AnswerTime
			if deadline, ok := ctx.Deadline(); ok {
				timeout = time.Until(deadline)
			}
			response, err := m.AskWithin(ctx, timeout, request)
			switch {
			case err == nil:
				return response, nil
			case errors.Is(err, processtest.ErrNoEffect):
				return "", outcome.NotApplied(errors.Join(service.ErrNoResponse, err))
			}
			return "", outcome.Unknown(errors.Join(service.ErrNoResponse, err))
		})
	}
}

// observe passes the new events of the nodes to the workload.
func (r *driver) observe() {
	for _, text := range r.events.next() {
		r.work.Observe(r.d.DecodeEvent(text))
	}
}

// exercise runs rounds of faults. After each, every client must be served.
func (r *driver) exercise(ctx context.Context) {
	for _, c := range r.clients {
		if r.work.Attend != nil {
			c.Go(func() { r.work.Attend(c) })
		}
	}
	decks := r.cluster.AllDecks()
	_ = r.cluster.Split(ctx, cmp.Or(r.cluster.Config.Round, time.Minute), func(d time.Duration) error { // a round has no error
		r.round(ctx, d, decks)
		return nil
	})
	if r.cluster.Config.Blackout && ctx.Err() == nil {
		r.run.Block(func() { processtest.PowerFailure.Do(ctx, r.cluster.Cluster, r.cluster.Random(99)) })
		r.work.Check()
	}
	if r.work.Finish != nil && ctx.Err() == nil {
		r.work.Finish()
	}
}

func (r *driver) round(ctx context.Context, d time.Duration, decks []*processtest.Deck) {
	r.calm = false
	r.run.Go(func() {
		r.run.Block(func() { r.cluster.Suffer(ctx, d, decks) })
		r.calm = true
	})
	r.run.Together(len(r.clients)*r.settings.Int("clients"), func(i int) { r.operate(r.clients[i%len(r.clients)]) })
	bound := max(r.run.Patience, 10*time.Second) // a node may just have started
	for _, c := range r.clients {
		if err := r.run.Within(bound, func() error { return r.run.In(c, processtest.AnswerTime, r.work.Probes()[0].Call) }); err != nil {
			r.run.Failf(service.Liveness, "%v after %s, at %s: %v", bound, Healed, c.Name, err)
		}
	}
	r.work.Check()
}

// operate is one client during a round. It slows down in a long run, since the time
// of most checkers grows faster than their history.
func (r *driver) operate(c *service.Client) {
	for !r.calm {
		think := r.settings.Duration("think") * (1 + r.Elapsed()/time.Minute)
		if r.run.In(c, processtest.AnswerTime, r.work.Operate) != nil {
			think = max(think, 20*time.Millisecond) // the node may be down
		}
		c.Sleep(c.Jitter(think))
	}
}
