// Vercel AI SDK: editors take articles from a queue, and revise each in rounds. SIZE is the number of editors.
// The arguments are those of options.py.

import { createOpenAI } from "@ai-sdk/openai";
import { generateText } from "ai";

const [size, change] = process.argv.slice(2);
const rounds = change === "round" ? 3 : 2;
const guideline = "Be specific, name your sources, weigh costs against benefits, and say what you do not know. ";
const guidelines = guideline.repeat(change === "prompt" ? 160 : 80);
const model = createOpenAI({ baseURL: process.env.OPENAI_BASE_URL }).chat("gpt-6-sol");
const queue = Array.from({ length: 16 }, (_, number) => `Notes for article ${number}, on harbour ${number * 7}.`);
let lastCall = Promise.resolve();

async function revise(prompt) {
  const call = () => generateText({ model, system: `Revise the text. ${guidelines}`, prompt });
  if (change !== "lock") return (await call()).text;
  lastCall = lastCall.then(call);
  return (await lastCall).text;
}

async function edit() {
  for (let text = queue.shift(); text; text = queue.shift()) {
    for (let round = 0; round < rounds; round++) text = await revise(text);
    console.log(text);
  }
}

await Promise.all(Array.from({ length: Number(size) }, edit));
