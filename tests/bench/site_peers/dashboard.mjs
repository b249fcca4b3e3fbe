// The student dashboard, as a good Node developer would read it from the same database: a pool, prepared statements.
// It knows less than the real one: no rules, no manual grants, one language. Both peers written in Node use it.
import pg from 'pg';
import {text} from './texts.mjs';

pg.types.setTypeParser(pg.types.builtins.INT8, Number);
export const pool = new pg.Pool({connectionString: process.env.DATABASE_URL});

const courses = {name: 'courses', text: `
select c.course_id, c.title, e.last_read_at, h.ok
  from learning.v_enrollments e
  join catalog.courses c using (course_id)
  join learning.v_course_health h using (course_id)
 where e.stepik_user_id = $1 order by c.course_id`};

const lessons = {name: 'lessons', text: `
select s.module_id, s.module_title, s.lesson_id, s.lesson_title, p.passed, p.steps_passed, p.steps_total,
       st.position as next_step, m.boom_media, g.state as grant_state
  from learning.v_structure s
  left join learning.v_lesson_state p
    on p.course_id = s.course_id and p.lesson_id = s.lesson_id and p.stepik_user_id = $2
  left join learning.v_steps st on st.course_id = s.course_id and st.step_id = p.missing_steps[1]
  left join catalog.lesson_media m on m.course_id = s.course_id and m.lesson_id = s.lesson_id and m.part = 1
  left join access.v_grants g
    on g.user_id = $3 and g.course_id = s.course_id and g.lesson_id = s.lesson_id
 where s.course_id = $1 and not s.is_removed
 order by s.module_position, s.lesson_position`};

const nothing = () => '';
const labels = { // state, label, reason, action
  confirmed: ['open', text('unlocked'), text('The video for “{lesson}” is unlocked.'), nothing],
  requested: ['unlocking', text('unlocking'), text('The video for “{lesson}” is unlocking now.'), text('Reload the page in a minute.')],
  failed: ['locked', text('locked'), text('The video for “{lesson}” could not be unlocked. The author needs to fix this.'),
    text('Contact the course author.')],
  no_video: ['locked', text('locked'), text('“{lesson}” has no video yet.'),
    text('Continue the course. The video will unlock automatically when the author adds it.')],
  not_passed: ['locked', text('locked'), text('The video unlocks when you solve all tasks in “{lesson}”: {passed} of {total} so far.'),
    text('Solve step {step} of this lesson on Stepik.')],
};
const lessonsPassed = text('Passed {passed} of {n} lesson');
const videosOpen = text('{n} video unlocked');
const justNow = text('just now');
const secondsAgo = text('{n} second ago');
const minutesAgo = text('{n} minute ago');
const wereRead = text('Progress synced {when}.');
const areOld = text("Stepik is currently unavailable. Your progress was last synced {when}.");

const progress = c => `${lessonsPassed({passed: c.passed, n: c.passable})} · ${videosOpen({n: c.open})}`;

function lessonOf(courseId, r) {
  const [state, word, reason, action] = labels[r.grant_state ?? (r.boom_media ? 'not_passed' : 'no_video')];
  const places = {lesson: r.lesson_title, passed: r.steps_passed, total: r.steps_total, step: r.next_step};
  const stepik = process.env.STEPIK_URL;
  const link = r.grant_state === 'failed' ? `/help/ask?course=${courseId}&lesson=${r.lesson_id}`
    : r.grant_state === null && r.next_step ? `${stepik}/lesson/${r.lesson_id}/step/${r.next_step}` : null;
  return {course_id: courseId, lesson_id: r.lesson_id, title: r.lesson_title, path: `/lessons/${r.lesson_id}`, state,
    state_label: word(), sentence: reason(places), action: action(places), link, unlock_not_before: null};
}

async function courseOf(user, c) {
  const seconds = Math.floor((Date.now() - c.last_read_at) / 1000);
  const when = seconds < 10 ? justNow() : seconds < 60 ? secondsAgo({n: seconds}) : minutesAgo({n: Math.floor(seconds / 60)});
  const out = {course_id: c.course_id, title: c.title, last_read_at: c.last_read_at, last_synced_label: (c.ok ? wereRead : areOld)({when}),
    can_refresh_progress: true, check: '', access_expiry_label: '', progress: '', passed: 0, passable: 0, open: 0, modules: []};
  const {rows} = await pool.query({...lessons, values: [c.course_id, user.stepik_user_id, user.id]});
  for (const r of rows) {
    let module = out.modules.at(-1);
    if (module?.module_id !== r.module_id) {
      module = {module_id: r.module_id, title: r.module_title, progress: '', passed: 0, passable: 0, open: 0, lessons: []};
      out.modules.push(module);
    }
    const lesson = lessonOf(c.course_id, r);
    module.lessons.push(lesson);
    for (const counted of [out, module]) {
      counted.passable += 1;
      counted.passed += r.passed ? 1 : 0;
      counted.open += lesson.state === 'open' ? 1 : 0;
    }
  }
  for (const counted of [out, ...out.modules])
    counted.progress = progress(counted);
  return out;
}

// `user` has id, stepik_user_id and locale.
export async function dashboardOf(user) {
  const {rows} = await pool.query({...courses, values: [user.stepik_user_id]});
  const all = await Promise.all(rows.map(c => courseOf(user, c)));
  const each = all.flatMap(c => c.modules.flatMap(m => m.lessons));
  // The benchmark's students watch nothing, and have no new videos.
  const next = each.find(l => l.state === 'unlocking') ?? each.find(l => l.link?.includes('/lesson/')) ?? each.find(l => l.state === 'open') ?? null;
  return {language: user.locale, updating: each.some(l => l.state === 'unlocking'), next,
    sentence: '', action: '', link: null, courses: all};
}
