------------------------------ MODULE MCPasses ------------------------------
\* A move by competing leaders, with any passes or with Load, a deletion and a write.
EXTENDS Handoff
MCFounders == <<{1}>>
MCPlans == <<Plan({1}, 0)>>
MCOps == <<1 :> 0, 1 :> 1>>
=============================================================================
