// The table of the jobs that Java clients schedule.

import { offer } from './question.js';
import { mayWrite } from './rights.js';
import { table } from './table.js';
import { isolated, moment, period } from './text.js';

// The Java client writes a duration such as PT24H at the end of these texts of its own.
const ISO_DURATION = /(?<=^fixed (?:delay|rate) of |longer than its timeout of )PT(?:(\d+)H)?(?:(\d+)M)?(?:([\d.]+)S)?$/;

function readable(text) {
  return text.replace(ISO_DURATION, (all, hours = 0, minutes = 0, seconds = 0) => period(hours * 3600 + minutes * 60 + Number(seconds)));
}

function runs({ openRun, lastRun }) {
  const open = openRun ? [`running since ${moment(openRun.began)}`] : [];
  const last = lastRun ? [`${lastRun.outcome} on ${moment(lastRun.ended)}`, ...(lastRun.error ? [readable(lastRun.error)] : [])] : [];
  return openRun || lastRun ? [...open, ...last] : 'none yet';
}

// The firing of a job that is paused, or has no owner, is no promise of a run.
function nextRun(job) {
  const requested = job.runRequested ? ['one run is requested'] : [];
  if (job.paused) {
    return ['paused', ...requested];
  }
  const ifOwned = job.owner === null ? ', if the job has an owner' : '';
  if (job.nextRetry && !job.runRequested) {
    return [`retry on ${moment(job.nextRetry)}${ifOwned}`];
  }
  if (job.nextFiring === null) {
    return [job.openRun ? 'not known before this run ends' : 'none scheduled', ...requested];
  }
  return [moment(job.nextFiring) + ifOwned, ...requested];
}

function actions({ id, paused }) {
  const action = (verb, label, effect) => offer(label, id, `v1/jobs/${verb.toLowerCase()}`, { id }, {
    title: [`${verb} the job `, isolated(id), '?'],
    effect: [effect],
    yes: `${verb} the job`,
  });
  return [
    action('Run', 'Run now', 'Its owner runs the job once, also if it is paused. A run in progress finishes first.'),
    paused
      ? action('Resume', 'Resume', 'The job continues at its next firing. Skipped firings are not run.')
      : action('Pause', 'Pause', 'All firings are skipped until somebody resumes the job. A run in progress continues.'),
  ];
}

export const jobs = table({
  noun: 'jobs',
  searched: 'Id or owner',
  idOf: job => job.id,
  none: ['No client has scheduled a job.', 'There is no job that your token may see.'],
  columns: {
    Job: job => job.id,
    Schedule: job => readable(job.schedule),
    Owner: job => job.owner ?? 'none',
    'Last run': runs,
    'Next run': nextRun,
  },
  actions: job => (mayWrite(job.id) ? actions(job) : []),
});
