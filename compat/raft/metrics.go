package raft

import (
	"time"

	metrics "github.com/hashicorp/go-metrics/compat"
)

// The intervals of the metrics that no event causes.
const (
	saturationInterval = time.Second
	logAgeInterval     = 10 * time.Second
)

// measureSaturation runs until the server stops. It has its own goroutine, so
// that a loop or an FSM that is stuck shows as saturated.
func (r *Raft) measureSaturation() {
	saturation := time.NewTicker(saturationInterval)
	defer saturation.Stop()
	for {
		select {
		case <-r.pump.Stopping():
			return
		case <-saturation.C:
			metrics.AddSample([]string{"raft", "thread", "main", "saturation"}, r.pump.Load.Take())
			metrics.AddSample([]string{"raft", "thread", "fsm", "saturation"}, r.node.FSMLoad().Take())
		}
	}
}

// measureLogAge reads the log store, which may block, so it has a goroutine too.
func (r *Raft) measureLogAge() {
	ticker := time.NewTicker(logAgeInterval)
	defer ticker.Stop()
	for {
		select {
		case <-r.pump.Stopping():
			return
		case <-ticker.C:
			if r.State() == Leader {
				metrics.SetGauge([]string{"raft", "leader", "oldestLogAge"}, float32(r.oldestLogAge().Milliseconds()))
			}
		}
	}
}

// oldestLogAge returns 0 if the age is unknown. No-ops and configurations have no
// time, so it takes the first log that has one among the oldest.
func (r *Raft) oldestLogAge() time.Duration {
	const maxReads = 64
	first, err := r.stores.Logs.FirstIndex()
	if err != nil {
		return 0
	}
	for index := first; index < first+maxReads; index++ {
		log, err := r.stores.Log(index)
		if err != nil {
			return 0
		}
		if !log.AppendedAt.IsZero() {
			return time.Since(log.AppendedAt)
		}
	}
	return 0
}
