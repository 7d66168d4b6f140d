package main

import (
	"context"
	"log"
	"time"

	kv "github.com/tenet-go/tenet/kv/client"
	lock "github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/scale"
)

// policy aims at 30 requests a second for each of 2 to 10 workers. It reacts in
// seconds, to keep the example short. In production, start from scale.New.
var policy = scale.Policy{
	Target:       30,
	Min:          2,
	Max:          10,
	Down:         scale.Rules{Window: 3 * time.Second},
	MaxAge:       10 * time.Second,
	StartTimeout: 10 * time.Second,
}

// runScaler runs one instance of the autoscaler. It acts while it is elected.
func runScaler(ctx context.Context, c config) error {
	// After a crash of the acting scaler, the other one waits for this TTL.
	locks, err := lock.New(replicated.NewClient(c.Locks, replicated.ClientConfig{}), lock.Config{TTL: 3 * time.Second})
	if err != nil {
		return err
	}
	loop := scale.Loop{
		Name:     "worker",
		Instance: c.Name,
		Policy:   policy,
		Every:    time.Second,
		Election: scale.ElectedBy(locks),
		Store:    kv.New(replicated.NewClient(c.Stores, replicated.ClientConfig{})),
		Platform: remotePlatform{c.Platform},
		Load: func(ctx context.Context) (load float64, err error) {
			err = get(ctx, c.Gateway, "/load", &load)
			return load, err
		},
		OnDecision: func(s scale.Sample, d scale.Decision) {
			if d.Replicas != s.Replicas {
				log.Print(d.Why)
			}
		},
		OnError: func(err error) { log.Print(err) },
	}
	return loop.Run(ctx)
}

// remotePlatform calls the platform of platform.go. That runs in another process,
// so the workers outlive a scaler.
type remotePlatform struct{ address string }

func (p remotePlatform) Replicas(ctx context.Context) (replicas []scale.Replica, err error) {
	err = get(ctx, p.address, "/replicas", &replicas)
	return replicas, err
}

func (p remotePlatform) Start(ctx context.Context, name string) error {
	return post(ctx, p.address, "/start/"+name)
}

func (p remotePlatform) Drain(ctx context.Context, name string) error {
	return post(ctx, p.address, "/drain/"+name)
}

func (p remotePlatform) Stop(ctx context.Context, name string) error {
	return post(ctx, p.address, "/stop/"+name)
}
