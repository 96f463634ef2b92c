// A headless Chromium, led by lines of JSON: {id, client, action, ...} is answered with {answer, result}. A client is a page in a window of its own.
const fs = require('fs');
const path = require('path');
const { chromium } = require('playwright-core');

const FLAGS = ['--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update', '--disable-sync'];
const TIMEOUT = 30_000;
const NAMES = ['chromium', 'chromium-browser', 'google-chrome', 'chrome'];
const pages = new Map();
let browser;

// The browser that SKEIN_CHROMIUM names, or else the first one on the PATH.
function executable() {
  if (process.env.SKEIN_CHROMIUM) {
    return process.env.SKEIN_CHROMIUM;
  }
  const files = process.env.PATH.split(path.delimiter).flatMap((folder) => NAMES.map((name) => path.join(folder, name)));
  return files.find((file) => fs.existsSync(file));
}

function say(line) {
  process.stdout.write(`${JSON.stringify(line)}\n`);
}

// A page that is being left does not count.
function holds(number, condition) {
  return pages.get(number).page.evaluate(condition)
    .catch((error) => (/because of a navigation/.test(error.message) ? false : Promise.reject(error)));
}

const actions = {
  async launch() {
    const executablePath = executable();
    browser = executablePath && (await chromium.launch({ executablePath, headless: true, args: FLAGS }));
    return browser?.version();
  },
  async open(number, { url, width, height, scheme }) {
    const touch = width < 500;
    const context = await browser.newContext({
      viewport: { width, height }, colorScheme: scheme, locale: 'en-US', isMobile: touch, hasTouch: touch,
    });
    const page = await context.newPage();
    page.setDefaultTimeout(TIMEOUT);
    const problems = [];
    page.on('pageerror', (error) => problems.push(String(error)));
    page.on('console', (message) => message.type() === 'error' && /Content Security|Refused/.test(message.text()) && problems.push(message.text()));
    pages.set(number, { page, problems, touch });
    await page.goto(url);
  },
  async wait(number, { condition }) {
    // Asked from outside: inside, the pages' policy forbids to evaluate text.
    for (const end = Date.now() + TIMEOUT; !(await holds(number, condition));) {
      if (Date.now() > end) {
        throw new Error(`not true within ${TIMEOUT} ms`);
      }
      await new Promise((done) => setTimeout(done, 50));
    }
  },
  async evaluate(number, { expression }) {
    return pages.get(number).page.evaluate(expression);
  },
  // All input goes through the browser's keyboard, mouse and touch screen. Playwright's fill() would press no key.
  async type(number, { text }) {
    await pages.get(number).page.keyboard.type(text);
  },
  async press(number, { keys }) {
    for (const key of keys) {
      await pages.get(number).page.keyboard.press(key);
    }
  },
  async pressUntilFocused(number, { key, selector, pressesMax }) {
    const { page } = pages.get(number);
    const isFocused = () => page.evaluate((wanted) => document.activeElement.matches(wanted), selector);
    for (let presses = 0; !(await isFocused()); presses++) {
      if (presses === pressesMax) {
        throw new Error(`not focused after ${presses} presses`);
      }
      await page.keyboard.press(key);
    }
  },
  async compose(number, { text, keys }) {
    const { page } = pages.get(number);
    const devTools = await page.context().newCDPSession(page);
    await devTools.send('Input.imeSetComposition', { text, selectionStart: text.length, selectionEnd: text.length });
    for (const key of keys) {
      // 229 marks a key that the input method has consumed.
      await devTools.send('Input.dispatchKeyEvent', { type: 'rawKeyDown', key, windowsVirtualKeyCode: 229 });
    }
    await page.keyboard.insertText(text);
  },
  async fill(number, { selector, text }) {
    await actions.click(number, { selector });
    // A date and time has seven parts, which are overwritten from the first.
    const isTime = (await pages.get(number).page.getAttribute(selector, 'type')) === 'datetime-local';
    await actions.press(number, { keys: isTime ? Array(6).fill('ArrowLeft') : ['ControlOrMeta+a', 'Backspace'] });
    await actions.type(number, { text });
  },
  async click(number, { selector }) {
    const { page, touch } = pages.get(number);
    await (touch ? page.tap(selector) : page.click(selector));
  },
  async doubleClick(number, { selector }) {
    await pages.get(number).page.dblclick(selector, { delay: 150 });
  },
  async offline(number, { offline }) {
    await pages.get(number).page.context().setOffline(offline);
  },
  async resize(number, size) {
    await pages.get(number).page.setViewportSize({ width: size.width, height: size.height });
  },
  // page.tap() would hold back a tap that lands on an element which appears under the finger.
  async tapAt(number, { selector, x, y }) {
    const { page } = pages.get(number);
    const box = await page.locator(selector).boundingBox();
    await page.touchscreen.tap(box.x + x, box.y + y);
  },
  async wheel(number, { selector, pixels }) {
    const { page } = pages.get(number);
    await page.hover(selector);
    await page.mouse.wheel(0, pixels);
  },
  async reload(number) {
    await pages.get(number).page.reload();
  },
  async closeAll() {
    pages.clear();
    await Promise.all(browser.contexts().map((context) => context.close()));
  },
  async picture(number, { path, full }) {
    await pages.get(number).page.screenshot({ path, fullPage: full });
  },
  async problems(number) {
    return pages.get(number).problems;
  },
};

async function obey({ id, client, action, ...rest }) {
  try {
    say({ client, answer: id, result: { value: (await actions[action](client, rest)) ?? null } });
  } catch (error) {
    say({ client, answer: id, result: { problem: String(error) } });
  }
}

require('readline')
  .createInterface({ input: process.stdin })
  .on('line', (line) => obey(JSON.parse(line)))
  .on('close', async () => {
    await browser?.close();
    process.exit(0);
  });
