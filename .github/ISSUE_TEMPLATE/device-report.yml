name: Device report
description: Tell us how Estafette trains on your GPU or CPU, whether it works or not.
title: "Device report: "
body:
  - type: markdown
    attributes:
      value: |
        Please run this command with the model that you want to train:

        ```
        estafette doctor --self-test --model Qwen/Qwen3-0.6B
        ```

        Its figures may go into the table of reported devices in `docs/gpu.md`.
  - type: input
    id: device
    attributes:
      label: Device and system
      placeholder: Radeon RX 7600 (8 GB), Ubuntu 24.04
    validations:
      required: true
  - type: textarea
    id: report
    attributes:
      label: Output of the self-test
      description: Paste all of it. It hides your name and home folder, but please read it first.
      render: text
    validations:
      required: true
  - type: textarea
    id: remarks
    attributes:
      label: Anything else
      description: Did other programs use the device? If a run of yours failed, add its command and its last lines.
