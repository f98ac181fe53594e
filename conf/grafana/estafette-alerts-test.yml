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
  - name: refusals, a loss that is no number, a checkpoint that failed
    interval: 1m
    input_series:
      - series: estafette_pushes_total{job="estafette", instance="a:8558", outcome="accepted", reason=""}
        values: "0+90x60"
      - series: estafette_pushes_total{job="estafette", instance="a:8558", outcome="refused", reason="not-finite"}
        values: "0x20 0+10x40"
      - series: estafette_model_version{job="estafette", instance="a:8558"}
        values: "0+90x60"
      - series: estafette_train_loss{job="estafette", instance="a:8558"}
        values: "2x30 NaN NaN NaN NaN NaN NaN NaN NaN"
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
        alertname: EstafetteNotFinite
      - eval_time: 35m
        alertname: EstafetteNotFinite
        exp_alerts:
          - exp_labels: { severity: critical, job: estafette, instance: "a:8558" }
            exp_annotations:
              summary: The training loss is no number
              description: "Checkpoints with such values are never promoted: lower inner.rate or outer.rate and resume."
      - eval_time: 25m
        alertname: EstafetteCheckpointFailed
      - eval_time: 35m
        alertname: EstafetteCheckpointFailed
        exp_alerts:
          - exp_labels: { severity: critical, job: estafette, instance: "a:8558", outcome: failed }
            exp_annotations:
              summary: A checkpoint could not be written
              description: The run's warnings name the reason; the last good one is kept.
