# promtool test rules conf/grafana/estafette-alerts-test.yml
rule_files: [estafette-alerts.yml]
evaluation_interval: 1m
tests:
  - name: a run that stands still, with a worker gone and one silent
    interval: 1m
    input_series:
      - series: estafette_run_state{job="estafette", instance="a:8558", state="training"}
        values: "1x60"
      - series: estafette_tokens_total{job="estafette", instance="a:8558"}
        values: "0+1000x20 20000x40"
      - series: estafette_workers_expected{job="estafette", instance="a:8558"}
        values: "4x60"
      - series: estafette_workers_live{job="estafette", instance="a:8558"}
        values: "4x10 3x50"
      - series: estafette_worker_live{job="estafette", instance="a:8558", worker="worker-2"}
        values: "1x60"
      - series: estafette_worker_round_seconds{job="estafette", instance="a:8558", worker="worker-2"}
        values: "5x60"
      - series: estafette_worker_silence_seconds{job="estafette", instance="a:8558", worker="worker-2"}
        values: "5x10 0+60x50"
    alert_rule_test:
      - eval_time: 15m
        alertname: EstafetteStandsStill
      - eval_time: 45m
        alertname: EstafetteStandsStill
        exp_alerts:
          - exp_labels: { severity: critical, job: estafette, instance: "a:8558", state: training }
            exp_annotations:
              summary: The run says that it trains, but no update was applied for a quarter of an hour
              description: Look at the workers' silence, and at the refused updates and their reasons.
      - eval_time: 10m
        alertname: EstafetteWorkersMissing
      - eval_time: 20m
        alertname: EstafetteWorkersMissing
        exp_alerts:
          - exp_labels: { severity: warning, job: estafette, instance: "a:8558" }
            exp_annotations:
              summary: 1 of the workers that were asked for do not take part
              description: The run continues with the others. GET /estafette/workers shows who left and why.
      - eval_time: 9m
        alertname: EstafetteWorkerSilent
      - eval_time: 16m
        alertname: EstafetteWorkerSilent
        exp_alerts:
          - exp_labels: { severity: warning, job: estafette, instance: "a:8558", worker: worker-2 }
            exp_annotations:
              summary: worker-2 is live, but silent for 5m 0s
              description: "More than ten of its rounds long: hung, swapping, or cut off one way."
  - name: a paused run is left alone
    interval: 1m
    input_series:
      - series: estafette_run_state{job="estafette", instance="a:8558", state="training"}
        values: "0x60"
      - series: estafette_run_state{job="estafette", instance="a:8558", state="paused"}
        values: "1x60"
      - series: estafette_tokens_total{job="estafette", instance="a:8558"}
        values: "20000x60"
      - series: estafette_checkpoint_age_seconds{job="estafette", instance="a:8558"}
        values: "0+60x60"
    alert_rule_test:
      - eval_time: 50m
        alertname: EstafetteStandsStill
      - eval_time: 50m
        alertname: EstafetteCheckpointOld
  - name: refusals, a divergence, a checkpoint that failed
    interval: 1m
    input_series:
      - series: estafette_pushes_total{job="estafette", instance="a:8558", outcome="accepted", reason=""}
        values: "0+90x60"
      - series: estafette_pushes_total{job="estafette", instance="a:8558", outcome="refused", reason="not-finite"}
        values: "0x20 0+10x40"
      - series: estafette_run_diverging{job="estafette", instance="a:8558"}
        values: "0x30 1x30"
      - series: estafette_checkpoints_total{job="estafette", instance="a:8558", outcome="failed"}
        values: "0x30 1x30"
      - series: estafette_checkpoints_total{job="estafette", instance="a:8558", outcome="written"}
        values: "0+1x60"
    alert_rule_test:
      - eval_time: 15m
        alertname: EstafettePushesRefused
      - eval_time: 50m
        alertname: EstafettePushesRefused
        exp_alerts:
          - exp_labels: { severity: warning, job: estafette, instance: "a:8558" }
            exp_annotations:
              summary: 10% of the updates are refused
              description: "The panel of reasons tells why: too stale, not finite, backlog."
      - eval_time: 25m
        alertname: EstafetteDiverges
      - eval_time: 35m
        alertname: EstafetteDiverges
        exp_alerts:
          - exp_labels: { severity: critical, job: estafette, instance: "a:8558" }
            exp_annotations:
              summary: The loss has risen far, or the rounds of all workers give NaN or far too large updates
              description: Stop the run, and go back to a healthy checkpoint with a lower --lr, as it prints.
      - eval_time: 25m
        alertname: EstafetteCheckpointFailed
      - eval_time: 35m
        alertname: EstafetteCheckpointFailed
        exp_alerts:
          - exp_labels: { severity: critical, job: estafette, instance: "a:8558", outcome: failed }
            exp_annotations:
              summary: A checkpoint could not be written
              description: The run's warnings name the reason; the last good one is kept.
  - name: a coordinator dies, another finishes the run, and a node then waits for the next
    interval: 1m
    input_series:
      - series: estafette_run_report_timestamp_seconds{job="estafette", instance="a:8558", run="r", end="none"}
        values: "0+60x10 stale"
      - series: estafette_run_report_timestamp_seconds{job="estafette", instance="b:8558", run="r", end="none"}
        values: "_x20 1200+60x10 stale"
      - series: estafette_run_report_timestamp_seconds{job="estafette", instance="b:8558", run="r", end="finished"}
        values: "_x31 1860 stale"
      - series: estafette_run_state{job="estafette", instance="b:8558", state="training"}
        values: "_x20 1x10 0 stale"
      - series: estafette_node_ready{job="estafette", instance="c:8558", check="joined"}
        values: "1x10 0x50"
    alert_rule_test:
      - eval_time: 15m
        alertname: EstafetteRunGone
        exp_alerts:
          - exp_labels: { severity: critical, job: estafette, instance: "a:8558", run: r, end: none }
            exp_annotations:
              summary: The run r has not ended, but a:8558 no longer answers
              description: Its coordinator has died or is cut off. Look at its output, and resume the run.
      - eval_time: 25m
        alertname: EstafetteRunGone
      - eval_time: 25m
        alertname: EstafetteNodeNotReady
        exp_alerts:
          - exp_labels: { severity: warning, job: estafette, instance: "c:8558", check: joined }
            exp_annotations:
              summary: "c:8558 is not ready: joined"
              description: GET /estafette/health on that node says what was seen and what to do.
      - eval_time: 50m
        alertname: EstafetteRunGone
      - eval_time: 50m
        alertname: EstafetteRunFailed
      - eval_time: 50m
        alertname: EstafetteNodeNotReady
