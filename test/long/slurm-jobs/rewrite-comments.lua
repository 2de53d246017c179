-- Changes the comments of jobs, as sites do for billing. The name of a job chooses the rule.
function slurm_job_submit(job)
  if job.name == "stamp" then job.comment = "billing=biology" end
  if job.name == "append" then job.comment = (job.comment or "") .. ",billing=biology" end
  return slurm.SUCCESS
end

function slurm_job_modify()
  return slurm.SUCCESS
end
