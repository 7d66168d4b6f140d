------------------------------- MODULE MCBack -------------------------------
\* A merge and then a split at the same key, and a deletion.
EXTENDS Handoff
MCFounders == <<{1}, {2}>>
MCPlans == <<Plan({1, 2}, 0), Plan({1, 2}, 2)>>
MCOps == <<2 :> 0>>
=============================================================================
