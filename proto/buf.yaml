version: v2
modules:
  - path: .
lint:
  use:
    - STANDARD
  except:
    # Names such as logmr.v1.Jobs are clear without a suffix.
    - SERVICE_SUFFIX
breaking:
  use:
    - FILE
