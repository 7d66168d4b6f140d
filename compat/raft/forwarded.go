package raft

import (
	"io"
	"net"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	hashicorp "github.com/hashicorp/raft"
)

// These functions take no part in consensus, so those of hashicorp/raft serve.

// DecodeConfiguration calls [hashicorp.DecodeConfiguration].
func DecodeConfiguration(buf []byte) Configuration {
	return hashicorp.DecodeConfiguration(buf)
}

// DefaultConfig calls [hashicorp.DefaultConfig].
func DefaultConfig() *Config {
	return hashicorp.DefaultConfig()
}

// EncodeConfiguration calls [hashicorp.EncodeConfiguration].
func EncodeConfiguration(configuration Configuration) []byte {
	return hashicorp.EncodeConfiguration(configuration)
}

// FileSnapTest calls [hashicorp.FileSnapTest].
func FileSnapTest(t *testing.T) (string, *FileSnapshotStore) {
	return hashicorp.FileSnapTest(t)
}

// GetConfiguration calls [hashicorp.GetConfiguration].
func GetConfiguration(conf *Config, fsm FSM, logs LogStore, stable StableStore, snaps SnapshotStore, trans Transport) (Configuration, error) {
	return hashicorp.GetConfiguration(conf, fsm, logs, stable, snaps, trans)
}

// HasExistingState calls [hashicorp.HasExistingState].
func HasExistingState(logs LogStore, stable StableStore, snaps SnapshotStore) (bool, error) {
	return hashicorp.HasExistingState(logs, stable, snaps)
}

// NewDiscardSnapshotStore calls [hashicorp.NewDiscardSnapshotStore].
func NewDiscardSnapshotStore() *DiscardSnapshotStore {
	return hashicorp.NewDiscardSnapshotStore()
}

// NewFileSnapshotStore calls [hashicorp.NewFileSnapshotStore].
func NewFileSnapshotStore(base string, retain int, logOutput io.Writer) (*FileSnapshotStore, error) {
	return hashicorp.NewFileSnapshotStore(base, retain, logOutput)
}

// NewFileSnapshotStoreWithLogger calls [hashicorp.NewFileSnapshotStoreWithLogger].
func NewFileSnapshotStoreWithLogger(base string, retain int, logger hclog.Logger) (*FileSnapshotStore, error) {
	return hashicorp.NewFileSnapshotStoreWithLogger(base, retain, logger)
}

// NewInmemAddr calls [hashicorp.NewInmemAddr].
func NewInmemAddr() ServerAddress {
	return hashicorp.NewInmemAddr()
}

// NewInmemSnapshotStore calls [hashicorp.NewInmemSnapshotStore].
func NewInmemSnapshotStore() *InmemSnapshotStore {
	return hashicorp.NewInmemSnapshotStore()
}

// NewInmemStore calls [hashicorp.NewInmemStore].
func NewInmemStore() *InmemStore {
	return hashicorp.NewInmemStore()
}

// NewInmemTransport calls [hashicorp.NewInmemTransport].
func NewInmemTransport(addr ServerAddress) (ServerAddress, *InmemTransport) {
	return hashicorp.NewInmemTransport(addr)
}

// NewInmemTransportWithTimeout calls [hashicorp.NewInmemTransportWithTimeout].
func NewInmemTransportWithTimeout(addr ServerAddress, timeout time.Duration) (ServerAddress, *InmemTransport) {
	return hashicorp.NewInmemTransportWithTimeout(addr, timeout)
}

// NewLogCache calls [hashicorp.NewLogCache].
func NewLogCache(capacity int, store LogStore) (*LogCache, error) {
	return hashicorp.NewLogCache(capacity, store)
}

// NewNetworkTransport calls [hashicorp.NewNetworkTransport].
func NewNetworkTransport(stream StreamLayer, maxPool int, timeout time.Duration, logOutput io.Writer) *NetworkTransport {
	return hashicorp.NewNetworkTransport(stream, maxPool, timeout, logOutput)
}

// NewNetworkTransportWithConfig calls [hashicorp.NewNetworkTransportWithConfig].
func NewNetworkTransportWithConfig(config *NetworkTransportConfig) *NetworkTransport {
	return hashicorp.NewNetworkTransportWithConfig(config)
}

// NewNetworkTransportWithLogger calls [hashicorp.NewNetworkTransportWithLogger].
func NewNetworkTransportWithLogger(stream StreamLayer, maxPool int, timeout time.Duration, logger hclog.Logger) *NetworkTransport {
	return hashicorp.NewNetworkTransportWithLogger(stream, maxPool, timeout, logger)
}

// NewTCPTransport calls [hashicorp.NewTCPTransport].
func NewTCPTransport(bindAddr string, advertise net.Addr, maxPool int, timeout time.Duration, logOutput io.Writer) (*NetworkTransport, error) {
	return hashicorp.NewTCPTransport(bindAddr, advertise, maxPool, timeout, logOutput)
}

// NewTCPTransportWithConfig calls [hashicorp.NewTCPTransportWithConfig].
func NewTCPTransportWithConfig(bindAddr string, advertise net.Addr, config *NetworkTransportConfig) (*NetworkTransport, error) {
	return hashicorp.NewTCPTransportWithConfig(bindAddr, advertise, config)
}

// NewTCPTransportWithLogger calls [hashicorp.NewTCPTransportWithLogger].
func NewTCPTransportWithLogger(bindAddr string, advertise net.Addr, maxPool int, timeout time.Duration, logger hclog.Logger) (*NetworkTransport, error) {
	return hashicorp.NewTCPTransportWithLogger(bindAddr, advertise, maxPool, timeout, logger)
}

// ReadConfigJSON calls [hashicorp.ReadConfigJSON].
func ReadConfigJSON(path string) (Configuration, error) {
	return hashicorp.ReadConfigJSON(path)
}

// ReadPeersJSON calls [hashicorp.ReadPeersJSON].
func ReadPeersJSON(path string) (Configuration, error) {
	return hashicorp.ReadPeersJSON(path)
}

// ValidateConfig calls [hashicorp.ValidateConfig].
func ValidateConfig(config *Config) error {
	return hashicorp.ValidateConfig(config)
}
