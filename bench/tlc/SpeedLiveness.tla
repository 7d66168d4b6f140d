---------------------------- MODULE SpeedLiveness --------------------------
(* The model of SpeedEWD998 with its liveness property: under weak fairness, termination is eventually detected. *)
EXTENDS SpeedEWD998
=============================================================================
