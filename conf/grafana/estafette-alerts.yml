# Alerts for Prometheus. The names of the metrics are explained in docs/metrics.md, symptoms and
# remedies in docs/troubleshooting.md. Try a change with:
#   promtool check rules conf/grafana/estafette-alerts.yml
#   promtool test rules conf/grafana/estafette-alerts-test.yml
groups:
  - name: estafette
    rules:
      # The newest report of each run counts, since a run may go on at another address. `up` cannot
      # tell a death from an end, and is gone together with a pod.
      - alert: EstafetteRunGone
        expr: >
          topk by (job, namespace, run) (1, max_over_time(estafette_run_report_timestamp_seconds[6h]))
          and max_over_time(estafette_run_report_timestamp_seconds{end="none"}[6h])
          unless on (job, namespace, run) estafette_run_report_timestamp_seconds
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: "The run {{ $labels.run }} has not ended, but {{ $labels.instance }} no longer answers"
          description: "Its coordinator has died or is cut off. Look at its output, and resume the run."

      - alert: EstafetteRunFailed
        expr: >
          topk by (job, namespace, run) (1, max_over_time(estafette_run_report_timestamp_seconds[6h]))
          and max_over_time(estafette_run_report_timestamp_seconds{end="failed"}[6h])
        labels: { severity: critical }
        annotations:
          summary: "The run {{ $labels.run }} has ended because it could not go on"
          description: "Its coordinator's output says why, for example that all workers have diverged."

      # A node that waits for the next run is not ready either.
      - alert: EstafetteNodeNotReady
        expr: >
          min by (job, instance, check) (estafette_node_ready) == 0
          and on (job) (estafette_run_state{state=~"waiting|training|paused"} == 1)
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is not ready: {{ $labels.check }}"
          description: "GET /estafette/health on that node says what was seen and what to do."

      - alert: EstafetteStandsStill
        expr: >
          (estafette_run_state{state="training"} == 1)
          and on (job, instance) rate(estafette_tokens_total[10m]) == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The run says that it trains, but no update was applied for a quarter of an hour"
          description: "Look at the workers' silence, and at the refused updates and their reasons."

      - alert: EstafetteWorkersMissing
        expr: >
          (estafette_workers_expected - estafette_workers_live > 0)
          and on (job, instance) (estafette_run_state{state="training"} == 1)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} of the workers that were asked for do not take part"
          description: "The run continues with the others. GET /estafette/workers shows who left and why."

      - alert: EstafetteWorkerSilent
        expr: >
          (estafette_worker_silence_seconds > 10 * estafette_worker_round_seconds)
          and (estafette_worker_silence_seconds > 60)
          and (estafette_worker_live == 1)
          and on (job, instance) (estafette_run_state{state="training"} == 1)
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.worker }} is live, but silent for {{ $value | humanizeDuration }}"
          description: "More than ten of its rounds long: hung, swapping, or cut off one way."

      - alert: EstafetteWorkersKeepDying
        expr: increase(estafette_restarts_total[1h]) > 3
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanize }} restarts of workers within an hour"
          description: "Their causes stand in the restart log of the dashboard, and in GET /estafette/workers."

      - alert: EstafettePushesRefused
        expr: >
          sum by (job, instance) (increase(estafette_pushes_total{outcome="refused"}[15m]))
          / sum by (job, instance) (increase(estafette_pushes_total[15m])) > 0.05
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the updates are refused"
          description: "The panel of reasons tells why: too stale, not finite, backlog."

      - alert: EstafetteDiverges
        expr: estafette_run_diverging == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The loss has risen far, or the rounds of all workers give NaN or far too large updates"
          description: "Stop the run, and go back to a healthy checkpoint with a lower --lr, as it prints."

      - alert: EstafetteLossRises
        expr: estafette_validation_loss > 1.2 * min_over_time(estafette_validation_loss[6h])
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Validation loss {{ $value | humanize }} is a fifth above its best of six hours"
          description: "Diverging (look at the learning rates and at staleness) or overfitting."

      - alert: EstafetteCheckpointOld
        expr: >
          (estafette_checkpoint_age_seconds > 1800)
          and on (job, instance) (estafette_run_state{state="training"} == 1)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The newest checkpoint is {{ $value | humanizeDuration }} old"
          description: "That much is lost if the server dies. Is the disk full? See checkpoint.every."

      - alert: EstafetteCheckpointFailed
        expr: increase(estafette_checkpoints_total{outcome="failed"}[15m]) > 0
        labels: { severity: critical }
        annotations:
          summary: "A checkpoint could not be written"
          description: "The run's warnings name the reason; the last good one is kept."

      - alert: EstafetteWorkersDriftApart
        expr: estafette_consensus_distance > 3 * min_over_time(estafette_consensus_distance[1h])
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The consensus distance has tripled within an hour"
          description: "The graph may have fallen apart, or the inner rate be too high for it (estafette topology)."

      - alert: EstafetteFramesRefused
        expr: sum by (job, instance, reason) (increase(estafette_channel_refused_total[15m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} refuses tensor frames: {{ $labels.reason }}"
          description: "Wrong keys, another release, or somebody who should not be there."

      - alert: EstafetteHeapNearlyFull
        expr: >
          sum by (job, instance) (jvm_memory_used_bytes{area="heap"})
          / sum by (job, instance) (jvm_memory_max_bytes{area="heap"} > 0) > 0.9
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its heap"
          description: "Tensors lie outside it: a full heap is unusual. Give it more with ESTAFETTE_OPTS=-Xmx."
