----------------------------- MODULE MCTwoViews -----------------------------
\* Two snapshots, in the same series or in different ones.
EXTENDS Eras
=============================================================================
