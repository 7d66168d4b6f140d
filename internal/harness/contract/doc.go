// Package contract checks the ten promises of docs/reference/contract.md
// against any service, for Tenet's own tests. It knows no service by name.
//
// A scenario is something that happens to deployments, with its details drawn
// from the seed. It makes demands of the service meanwhile, and ends with the
// check of service.End. This searches in one scenario:
//
//	tenet simulate cluster --system lock --runs 20 --set scenario=lasting-faults,tuning=default
//
// docs/reference/scenarios.md lists the scenarios, their bounds, and what they
// leave out. Change that page when you change one of them.
package contract
