------------------------------- MODULE MCEras -------------------------------
\* A merge that may abort, a transaction and a new era.
EXTENDS Handoff
MCFounders == <<{1}, {2}>>
MCPlans == <<Plan({1, 2}, 0)>>
MCOps == <<1 :> 1 @@ 2 :> 1>>
=============================================================================
