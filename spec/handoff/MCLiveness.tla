----------------------------- MODULE MCLiveness -----------------------------
\* A shard with a branch moves, or its move aborts.
EXTENDS Handoff
MCFounders == <<{1}, {2}>>
MCPlans == <<Plan({2}, 0)>>
MCOps == <<1 :> 1 @@ 2 :> 1>>
=============================================================================
