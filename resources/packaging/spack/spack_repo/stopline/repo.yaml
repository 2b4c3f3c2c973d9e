repo:
  namespace: stopline
  api: v2.0
