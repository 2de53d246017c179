-- A site that refuses jobs with certain names.
local refusals = {
  spent = "Your project has no hours left.",
  expired = "The account telecommunications has expired.",
}

function slurm_job_submit(job, partitions, uid)
  local refusal = refusals[job.name or ""]
  if refusal == nil then return slurm.SUCCESS end
  slurm.log_user(refusal)
  return slurm.ERROR
end

function slurm_job_modify(job, record, partitions, uid)
  return slurm.SUCCESS
end
