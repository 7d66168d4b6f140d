------------------------------- MODULE MCMerge ------------------------------
\* A merge, and a transaction in both of its sources.
EXTENDS Handoff
MCFounders == <<{1}, {2}>>
MCPlans == <<Plan({1, 2}, 0)>>
MCOps == <<1 :> 1 @@ 2 :> 1>>
=============================================================================
