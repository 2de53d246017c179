-- The rules of a site that has no defaults: each job names its time limit and a project.
function slurm_job_submit(job, partitions, uid)
  if job.time_limit == slurm.NO_VAL then
    slurm.log_user("Name a time limit.")
    return slurm.ESLURM_MISSING_TIME_LIMIT
  end
  if job.account == nil then
    slurm.log_user("Name your project.")
    return slurm.ESLURM_INVALID_ACCOUNT
  end
  return slurm.SUCCESS
end

function slurm_job_modify(job, record, partitions, uid)
  return slurm.SUCCESS
end
