name: Bug report
description: Stopline fails, shows a wrong value, or changes what your program does
labels: [bug]
body:
  - type: textarea
    attributes:
      label: What happened
      description: Give the command, the steps or the script, the result, and the result that you expected.
    validations:
      required: true
  - type: dropdown
    attributes:
      label: Does the program work without Stopline?
      options: ["Yes", "No, that is the bug that I am looking for", "I have not tried"]
    validations:
      required: true
  - type: textarea
    attributes:
      label: Your system
      description: Paste the output of `stopline --version` and of `stopline doctor` with your job's arguments.
      render: text
    validations:
      required: true
  - type: textarea
    attributes:
      label: The program
      description: Name its language, compiler flags and use of threads. A small program that shows the fault helps most.
  - type: textarea
    attributes:
      label: Debug log
      description: >
        Repeat the steps with `--debug-log FILE` and attach the file. Read it first: logs and recordings can hold
        your paths, arguments and data.
