package lock

import "context"

type tokenKey struct{}

// WithToken returns a context that carries a fencing token. The context of a
// held lock already carries its token.
func WithToken(ctx context.Context, token Token) context.Context {
	return context.WithValue(ctx, tokenKey{}, token)
}

// TokenFrom returns the fencing token that a context carries, or ErrNoToken.
func TokenFrom(ctx context.Context) (Token, error) {
	if token, _ := ctx.Value(tokenKey{}).(Token); token != 0 {
		return token, nil
	}
	return 0, ErrNoToken
}
