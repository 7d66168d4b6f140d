package harness

import (
	cryptorand "crypto/rand"
	"fmt"
	"math/rand/v2"
)

// SeedCryptoRand makes crypto/rand read from o.Random, if that is set.
// etcd's core draws its election timeouts from crypto/rand.
func (o *Options) SeedCryptoRand() {
	if o.Random != nil {
		cryptorand.Reader = source{o.Random}
	}
}

type source struct{ *rand.Rand }

func (s source) Read(b []byte) (int, error) {
	for i := range b {
		b[i] = byte(s.Uint32())
	}
	return len(b), nil
}

// Silent is a logger for etcd's core that logs nothing.
var Silent silent

type silent struct{}

func (silent) Debug(...any)            {}
func (silent) Debugf(string, ...any)   {}
func (silent) Error(...any)            {}
func (silent) Errorf(string, ...any)   {}
func (silent) Info(...any)             {}
func (silent) Infof(string, ...any)    {}
func (silent) Warning(...any)          {}
func (silent) Warningf(string, ...any) {}

func (silent) Fatal(v ...any)                 { panic(fmt.Sprint(v...)) }
func (silent) Fatalf(format string, v ...any) { panic(fmt.Sprintf(format, v...)) }
func (silent) Panic(v ...any)                 { panic(fmt.Sprint(v...)) }
func (silent) Panicf(format string, v ...any) { panic(fmt.Sprintf(format, v...)) }
