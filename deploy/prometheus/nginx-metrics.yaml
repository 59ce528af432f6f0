# Metrics from nginx's access log, for: logmr-node --logs nginx=/var/log/nginx --metrics FILE

# The share of requests that fail:
#   sum(rate(nginx_requests_total{status=~"5.."}[5m])) / sum(rate(nginx_requests_total[5m]))
- name: nginx_requests_total
  help: Requests by status and method.
  sources: ["nginx:*access.log"]
  labels:
    status: status
    # Clients can send any method.
    method: CASE WHEN method IN ('GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS') THEN method ELSE 'other' END

- name: nginx_response_bytes_total
  help: Size of the response bodies.
  sources: ["nginx:*access.log"]
  value: bytes

# Needs $request_time at the end of nginx's log_format. The 99th percentile:
#   histogram_quantile(0.99, sum by (le) (rate(nginx_request_seconds_bucket[5m])))
- name: nginx_request_seconds
  help: Duration of requests.
  sources: ["nginx:*access.log"]
  value: request_time
  buckets: [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10]
