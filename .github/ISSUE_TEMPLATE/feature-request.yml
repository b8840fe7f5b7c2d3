name: Feature request
description: Describe a task that quorate does not support yet.
labels: [enhancement]
body:
  - type: textarea
    id: task
    attributes:
      label: What do you want to do, and why?
    validations:
      required: true
  - type: textarea
    id: workaround
    attributes:
      label: How do you do this today?
  - type: textarea
    id: proposal
    attributes:
      label: Proposed solution
