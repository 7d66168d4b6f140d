----------------------------- MODULE LargeGrid -----------------------------
(* N * N states of two integers, with a liveness property. *)
EXTENDS Naturals
CONSTANT N
VARIABLES x, y

Right == x < N - 1 /\ x' = x + 1 /\ y' = y
Up == y < N - 1 /\ y' = y + 1 /\ x' = x
Spec == x = 0 /\ y = 0 /\ [][Right \/ Up]_<<x, y>> /\ WF_<<x, y>>(Right \/ Up)
Ends == <>(x = N - 1)
=============================================================================
