// Command failover is an example for applications: it runs a counter on three
// machines, and crashes the primary. Package recovery keeps the counter
// available, detector finds the dead machine, scale requests a replacement, and
// balance ramps up its load.
//
// The machines are simulated in this process: see instance.go.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"strconv"
	"time"

	"github.com/tenet-go/tenet/balance"
	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/detector/group"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/recovery"
	"github.com/tenet-go/tenet/scale"
)

const (
	rate      = 100 // requests a second
	seconds   = 14
	crashAt   = 3
	slowStart = 5 * time.Second
)

func main() {
	strategy := recovery.PrimaryBackup
	flag.Var(&strategy, "strategy", "primary-backup, chain, replay or consensus")
	flag.Parse()
	if err := run(context.Background(), strategy, os.Stdout); err != nil {
		log.Fatal(err)
	}
}

// service holds the machines and the load balancer in front of them.
type service struct {
	out       io.Writer
	instances []*instance
	pool      *balance.Pool
	detector  *group.Detector
	// dead are the machines that the detector has reported, until they are back.
	dead    map[machine.NodeID]bool
	policy  scale.Policy
	history scale.History
}

func run(ctx context.Context, strategy recovery.Strategy, out io.Writer) (err error) {
	network := transporttest.NewLocal(1)
	s := &service{out: out, dead: map[machine.NodeID]bool{}, policy: scale.New(40, 2, 3)} // 40 requests a second for each machine
	defer s.close()
	for id := range machine.NodeID(3) {
		s.instances = append(s.instances, newInstance(id+1, strategy, network))
		if err := s.instances[id].start(ctx); err != nil {
			return err
		}
	}
	if s.detector, err = newInstance(front, strategy, network).join(); err != nil {
		return err
	}
	balancing := balance.Config{Policy: balance.RoundRobin, SlowStart: slowStart, EjectFor: time.Second}
	if s.pool, err = balance.NewWithConfig(balance.Backends("1", "2", "3"), balancing); err != nil {
		return err
	}

	acknowledged := 0
	for second := 1; second <= seconds; second++ {
		if second == crashAt {
			s.crashPrimary()
		}
		served, failed := s.serve(ctx)
		acknowledged += served[0] + served[1] + served[2]
		fmt.Fprintf(out, "%2d s  served %2d  failed %d\n", second, served, failed)
		if err := s.supervise(ctx); err != nil {
			return err
		}
	}
	count, err := s.instances[0].count(ctx)
	if err == nil {
		fmt.Fprintf(out, "%d requests were acknowledged, and the counter is %d\n", acknowledged, count)
	}
	return err
}

// serve makes requests for a second, and counts which machines have served them.
func (s *service) serve(ctx context.Context) (served [3]int, failed int) {
	ticker := time.NewTicker(time.Second / rate)
	defer ticker.Stop()
	for began := time.Now(); time.Since(began) < time.Second; <-ticker.C {
		backend, done := s.pool.Pick(ctx)
		id, _ := strconv.Atoi(backend.Address) // the addresses are numbers
		_, err := s.instances[id-1].node.Do(ctx, "count")
		if done(err); err != nil {
			failed++
		} else {
			served[id-1]++
		}
	}
	return served, failed
}

// supervise passes the detector's results to the pool, and starts the machines
// that the policy requests.
func (s *service) supervise(ctx context.Context) error {
	members, err := s.detector.Members(ctx)
	if err != nil {
		return err
	}
	var missing []*instance
	for _, m := range members[:len(s.instances)] {
		dead := m.Status == detector.Dead
		if dead != s.dead[m.ID] {
			s.dead[m.ID] = dead
			s.pool.SetHealthy(fmt.Sprint(m.ID), !dead)
			fmt.Fprintf(s.out, "      detector: machine %d is %v\n", m.ID, m.Status)
		}
		if dead {
			missing = append(missing, s.instances[m.ID-1])
		}
	}
	now, running := time.Now(), len(s.instances)-len(missing)
	s.history = append(s.policy.Trim(s.history), scale.Sample{At: now, Replicas: running, Load: rate})
	if decision := s.policy.Decide(now, s.history); decision.Replicas > running {
		fmt.Fprintf(s.out, "      scale: %s\n      a new machine %d starts on the disks of the old one\n", decision.Why, missing[0].id)
		missing[0].crash() // the detector can be wrong
		return missing[0].start(ctx)
	}
	return nil
}

func (s *service) crashPrimary() {
	for _, i := range s.instances {
		if status, err := i.node.Status(); err == nil && status.Role == "leader" {
			fmt.Fprintf(s.out, "      machine %d, the primary, loses its power\n", i.id)
			i.crash()
			return
		}
	}
}

func (s *service) close() {
	for _, i := range s.instances {
		i.crash()
	}
	if s.detector != nil {
		_ = s.detector.Close() // its disk ends with the program
	}
}
