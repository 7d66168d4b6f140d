package auth

import (
	"cmp"
	"crypto"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// webTokens are JSON Web Tokens with etcd's claims.
type webTokens struct {
	method jwt.SigningMethod
	// private is nil if only others issue tokens.
	private, public any
	ttl             time.Duration
}

type claims struct {
	jwt.RegisteredClaims
	User string `json:"username"`
	// Revision is State.Revision at the login.
	Revision uint64 `json:"revision"`
}

var errNoPrivateKey = status.Error(codes.FailedPrecondition, "this member cannot issue tokens, because --auth-token has no priv-key")

// JWT returns JSON Web Tokens, given the options that follow "jwt," in etcd's
// flag --auth-token.
func JWT(options string) (_ Tokens, err error) {
	t := &webTokens{ttl: 5 * time.Minute}
	var private, public []byte
	for option := range strings.SplitSeq(options, ",") {
		switch name, value, _ := strings.Cut(option, "="); name {
		case "sign-method":
			t.method = jwt.GetSigningMethod(value)
		case "priv-key":
			private, err = os.ReadFile(value)
		case "pub-key":
			public, err = os.ReadFile(value)
		case "ttl":
			t.ttl, err = time.ParseDuration(value)
		default:
			err = errors.New("expected sign-method, priv-key, pub-key or ttl")
		}
		if err != nil {
			return nil, fmt.Errorf("option %q: %w", option, err)
		}
	}
	if t.ttl <= 0 {
		return nil, fmt.Errorf("ttl is %v, expected a positive duration", t.ttl)
	}
	if err := t.setKeys(private, public); err != nil {
		return nil, err
	}
	return t, t.checkKeys()
}

func (t *webTokens) setKeys(private, public []byte) error {
	var privateErr, publicErr error
	switch t.method.(type) {
	case *jwt.SigningMethodHMAC:
		if len(private) > 0 {
			t.private, t.public = private, private
		}
	case *jwt.SigningMethodRSA, *jwt.SigningMethodRSAPSS:
		t.private, privateErr = parseKey(private, jwt.ParseRSAPrivateKeyFromPEM)
		t.public, publicErr = parseKey(public, jwt.ParseRSAPublicKeyFromPEM)
	case *jwt.SigningMethodECDSA:
		t.private, privateErr = parseKey(private, jwt.ParseECPrivateKeyFromPEM)
		t.public, publicErr = parseKey(public, jwt.ParseECPublicKeyFromPEM)
	case *jwt.SigningMethodEd25519:
		t.private, privateErr = parseKey(private, jwt.ParseEdPrivateKeyFromPEM)
		t.public, publicErr = parseKey(public, jwt.ParseEdPublicKeyFromPEM)
	default:
		return errors.New("sign-method is missing or unknown, expected one such as RS256, PS256, ES256, EdDSA or HS256")
	}
	if err := cmp.Or(privateErr, publicErr); err != nil {
		return fmt.Errorf("parse priv-key and pub-key for %s: %w", t.method.Alg(), err)
	}
	if signer, is := t.private.(crypto.Signer); is && t.public == nil {
		t.public = signer.Public()
	}
	return nil
}

// parseKey returns nil if there is no text.
func parseKey[K any](text []byte, parse func([]byte) (K, error)) (key any, err error) {
	if len(text) > 0 {
		key, err = parse(text)
	}
	return key, err
}

// checkKeys fails if there is no key, or if t would reject its own tokens.
func (t *webTokens) checkKeys() error {
	if t.public == nil {
		return errors.New("priv-key is missing or empty")
	}
	if t.private == nil {
		return nil
	}
	signature, err := t.method.Sign("", t.private)
	if err == nil {
		err = t.method.Verify("", signature, t.public)
	}
	if err != nil {
		return fmt.Errorf("priv-key does not match pub-key or sign-method: %w", err)
	}
	return nil
}

func (t *webTokens) Issue(s *State, user string, now time.Time) (string, error) {
	if t.private == nil {
		return "", errNoPrivateKey
	}
	c := claims{User: user, Revision: s.Revision}
	c.ExpiresAt = jwt.NewNumericDate(now.Add(t.ttl))
	return jwt.NewWithClaims(t.method, c).SignedString(t.private)
}

func (t *webTokens) verify(token string, validation jwt.ParserOption) (c claims, err error) {
	key := func(*jwt.Token) (any, error) { return t.public, nil }
	_, err = jwt.ParseWithClaims(token, &c, key, jwt.WithValidMethods([]string{t.method.Alg()}), validation)
	return c, err
}

func (t *webTokens) User(s *State, token string) string {
	c, err := t.verify(token, jwt.WithoutClaimsValidation())
	passwordSet, _ := strconv.ParseUint(s.epochs[c.User], 10, 64) // 0 for an imported user
	if err != nil || s.Users[c.User] == nil || c.Revision < max(passwordSet, 1) {
		return ""
	}
	return c.User
}

// Admit accepts an old revision for administrative calls, as etcd does, so that
// one token can make several changes.
func (t *webTokens) Admit(s *State, token string, now time.Time, administrative bool) error {
	c, err := t.verify(token, jwt.WithTimeFunc(func() time.Time { return now }))
	if err != nil {
		return rpctypes.ErrGRPCInvalidAuthToken
	}
	if c.Revision < s.Revision && !administrative {
		return rpctypes.ErrGRPCAuthOldRevision
	}
	return nil
}

// Extend does nothing, because a JWT has a fixed end.
func (*webTokens) Extend(string, time.Time) {}
