// Checks what the lessons claim against their runs. It runs inside the page; the value is a list of failures.
//
// The `facts` of a question are by place: the number of a step, `end`, or the end of the run `if` or `other`. Those of
// a scene hold at its last step, and those of an outcome at the end of the changed run. Facts are separated by `;`:
//
//   2 role=leader     a value of a process, or its `down`, `cut`, `terms`, `commands`, `committed` or `commit-index`
//   text=Heartbeat    the text of the step begins so; `told` is a part of its effects
//   ever=chosen X     a part of the effects of any step; `never` is the opposite
//   servers=3         the number of processes; `verdict` is that of the run
//   sequential=holds  the verdict of the checker on a history

const { operationsOf } = await import("quorate/course/clients");
const { CLIENT, isCutOff, scenesFrom, scenesOf, wavesOf } = await import("quorate/course/scenes");
const { fetchRecording, stateAt } = await import("quorate/run/recording");
const { get, send } = await import("quorate/server");
const { runsOf } = await import("quorate/views/course");

const { scenarios } = await get("/api/library");
const { lessons } = await get("/api/course");

function valueOf(recording, place, lane, name) {
  const { down = false, values = {}, log = [] } = stateAt(recording, lane, place);
  const commands = (entries) => entries.map(({ value }) => value).filter((value) => value !== "no-op");
  const committed = log.filter(({ held }) => held === "committed");
  const derived = {
    down,
    cut: isCutOff(recording, lane, place),
    terms: log.map(({ term }) => term),
    commands: commands(log),
    committed: commands(committed),
    "commit-index": committed.length,
  };
  return String(derived[name] ?? values[name] ?? "");
}

/** Whether `name=value` holds at a place of a run. */
function judgeOfRun(recording) {
  const { steps, lanes, verdict } = recording;
  const tells = (step, part) => (step.told ?? []).some((line) => line.includes(part));
  return (name, value, place = steps.length - 1) => {
    const checks = {
      text: () => steps[place].text.startsWith(value),
      told: () => tells(steps[place], value),
      ever: () => steps.some((step) => tells(step, value)),
      never: () => !steps.some((step) => tells(step, value)),
      servers: () => lanes.length === Number(value),
      verdict: () => verdict.verdict === value,
    };
    return place < steps.length && (checks[name]?.() ?? valueOf(recording, place, ...name.split(" ")) === value);
  };
}

async function judgeOfHistory(id) {
  const { text } = scenarios.find((each) => each.id === id);
  const { levels } = await (await send("/api/check?model=strongest&initial=0", { body: text })).json();
  return (name, value, place) =>
    name === "text"
      ? operationsOf(text).some((each) => each.answer === place && [each.process, each.f, each.key, each.value].join(" ") === value)
      : levels.find(({ level }) => level === name)?.verdict === value;
}

async function judgeOf(scenario) {
  return scenario.startsWith("history/") ? judgeOfHistory(scenario) : judgeOfRun(await fetchRecording({ scenario }));
}

const failures = [];
for (const lesson of lessons) {
  const { scenario, steps = [], facts = {}, change, other } = lesson;
  const expect = (holds, what) => holds || failures.push(`${scenario}: ${what}`);
  const check = (judge, claims, place) => {
    for (const fact of claims?.split("; ") ?? []) {
      const [, name, value] = /^(.*?)=(.*)$/.exec(fact);
      expect(judge(name, value, place), `${fact} does not hold at ${place ?? "the end"}`);
    }
  };
  const own = await judgeOf(scenario);
  const changed = change && judgeOfRun((await runsOf(lesson, true)).changed);
  const ends = { end: own, if: changed, other: other?.scenario && (await judgeOf(other.scenario)) };
  expect(Object.keys(facts).length > 0, "the question states no facts");
  Object.entries(facts).forEach(([place, claims]) => (place in ends ? check(ends[place], claims) : check(own, claims, Number(place))));
  steps.forEach(({ to, en, zh, facts: claims }, index) => {
    expect(en && zh && (index === 0 || (claims && to > steps[index - 1].to)), `scene ${index + 1} lacks a language or facts, or goes back`);
    check(own, claims, to);
  });
  check(changed, change?.outcome?.facts);
}

// The picture of one lesson, in detail.
const lesson = lessons.find(({ scenario }) => scenario === "raft/replication");
const { original, changed, change } = await runsOf(lesson, true);
const same = (actual, expected) => String(actual) === String(expected) || failures.push(`expected ${expected}, but was ${actual}`);
const arrows = scenesOf(lesson, original).map((scene) => wavesOf(original, scene).flatMap((wave) => wave.arrows.map(({ from, to }) => `${from}>${to}`)).join(" "));
same(arrows.slice(0, 5), ["", `${CLIENT}>1`, "1>2", `2>1 1>${CLIENT}`, "1>2"]);
same(scenesFrom(changed, change.after, "", "").slice(1, -1).map(({ last }) => changed.steps[last].text.split(" ")[0]), ["crashes", "propose", "election", "Vote"]);
same(scenesOf({}, original).at(-1).last, original.steps.length - 1);
return failures;
