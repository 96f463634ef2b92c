// Lists a built package's API as facts of the form `PATH VERB [TYPE]`. `node surface.js DIRECTORY` prints them.
import { readFileSync, realpathSync } from 'node:fs';
import { resolve } from 'node:path';
import process from 'node:process';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';

const OPPOSITE = { gives: 'accepts', accepts: 'gives' };
const ANONYMOUS = ts.ObjectFlags.Anonymous | ts.ObjectFlags.Mapped;

/** Describes types by their structure, so that a name which is not exported may change. */
class Surface {
  facts = new Set();
  #names = new Map();
  #visited = new Set();

  constructor(program, sources) {
    this.checker = program.getTypeChecker();
    this.sources = sources;
    this.program = program;
  }

  addExports(entries) {
    const values = [];
    for (const [entry, file] of entries) {
      for (const alias of this.checker.getExportsOfModule(this.checker.getSymbolAtLocation(file))) {
        const symbol = alias.flags & ts.SymbolFlags.Alias ? this.checker.getAliasedSymbol(alias) : alias;
        this.#names.set(symbol, alias.name);
        this.facts.add(`${entry} exports ${alias.name}`);
        if (symbol.flags & ts.SymbolFlags.Value && !alias.declarations.some(ts.isTypeOnlyExportDeclaration)) {
          this.facts.add(`${entry} exports ${alias.name} as a value`);
          values.push(symbol);
        }
      }
    }
    values.forEach((value) => this.#type(`value:${this.#names.get(value)}`, this.#typeOf(value), 'gives'));
    for (const [symbol, name] of this.#names) {
      const type = this.checker.getDeclaredTypeOfSymbol(symbol);
      this.#typeParameters(name, type.typeParameters ?? type.aliasTypeArguments);
      if (symbol.flags & ts.SymbolFlags.TypeAlias) {
        this.#type(name, type, 'accepts');
      }
    }
  }

  #type(path, type, verb) {
    for (const part of type.isUnion() ? type.types : [type]) {
      const isAnonymous = part.isIntersection() || part.objectFlags & ANONYMOUS;
      const isOwn = part.symbol?.declarations?.[0].getSourceFile().fileName.startsWith(this.sources);
      const exported = isAnonymous ? undefined : this.#names.get(part.symbol);
      if (!part.isIntersection() && !(part.flags & ts.TypeFlags.Object)) {
        this.facts.add(`${path} ${verb} ${this.checker.typeToString(part)}`);
      } else if (!exported && (isOwn || isAnonymous && !this.#isOfDependency(part))) {
        this.facts.add(`${path} ${verb} ${part.getCallSignatures().length > 0 ? 'a function' : 'an object'}`);
        this.#members(path, part, verb);
      } else {
        this.facts.add(`${path} ${verb} ${exported ?? (part.aliasSymbol ?? part.symbol)?.name ?? 'a tuple'}`);
        part.target?.typeParameters?.forEach((_, i) => this.#type(`${path}.<${i}>`, part.typeArguments[i], verb));
        // A program cannot implement a class with private fields. It can only pass on what the package gave it.
        const isPassedOn = verb === 'accepts' && part.getProperties().some(({ name }) => name.startsWith('#'));
        if (isOwn && !isPassedOn && !this.#visited.has(`${exported} ${verb}`)) {
          this.#visited.add(`${exported} ${verb}`);
          this.#members(exported, part.target ?? part, verb);
        }
      }
    }
  }

  #isOfDependency({ aliasSymbol, symbol }) {
    const file = (aliasSymbol ?? symbol)?.declarations?.[0].getSourceFile();
    return file && !file.fileName.startsWith(this.sources) && !this.program.isSourceFileDefaultLibrary(file);
  }

  #members(path, type, verb) {
    for (const member of type.getProperties().filter(({ name }) => name !== 'prototype' && !name.startsWith('#'))) {
      const modifiers = modifiersOf(member.declarations?.[0]);
      if (!(modifiers & ts.ModifierFlags.NonPublicAccessibilityModifier)) {
        const at = `${path}.${member.name}`;
        this.#type(at, this.#typeOf(member), verb);
        this.#addIf(verb === 'accepts' && !(member.flags & ts.SymbolFlags.Optional), `${at} is required`);
        this.#addIf(modifiers & ts.ModifierFlags.Readonly, `${at} is readonly`);
      }
    }
    this.checker.getIndexInfosOfType(type).forEach((index) => this.#type(`${path}.[key]`, index.type, verb));
    type.getCallSignatures().forEach((signature) => this.#signature(path, signature, verb, 'result'));
    type.getConstructSignatures()
      .filter(({ declaration }) => !(modifiersOf(declaration) & ts.ModifierFlags.NonPublicAccessibilityModifier))
      .forEach((signature) => this.#signature(path, signature, verb, 'new'));
  }

  #signature(path, signature, verb, result) {
    this.#typeParameters(path, signature.typeParameters);
    signature.parameters.forEach((parameter, i) => {
      const { questionToken, dotDotDotToken } = parameter.valueDeclaration;
      this.#type(`${path}.(${i})`, this.#typeOf(parameter), OPPOSITE[verb]);
      this.#addIf(verb === 'gives' && !questionToken && !dotDotDotToken, `${path}.(${i}) is required`);
    });
    this.#type(`${path}.(${result})`, signature.getReturnType(), verb);
  }

  #typeParameters(path, parameters = []) {
    parameters.forEach((parameter, i) => {
      this.#type(`${path}.<${i}>`, parameter.getConstraint() ?? this.checker.getUnknownType(), 'accepts');
      this.#addIf(!parameter.getDefault(), `${path}.<${i}> is required`);
    });
  }

  #typeOf(symbol) {
    return this.checker.getTypeOfSymbol(symbol);
  }

  #addIf(condition, fact) {
    if (condition) {
      this.facts.add(fact);
    }
  }
}

function modifiersOf(declaration) {
  return declaration ? ts.getCombinedModifierFlags(declaration) : 0;
}

/** `edit` may change the text of each of the package's own files. */
export function surfaceOf(directory, edit = (text) => text) {
  const sources = resolve(directory, 'dist');
  const { name, exports } = JSON.parse(edit(readFileSync(resolve(directory, 'package.json'), 'utf8')));
  const modules = Object.values(exports).map((target) => target.default ?? target);
  const files = modules.map((file) => resolve(directory, file.replace(/js$/, 'd.ts')));
  const options = { strict: true, types: [], module: ts.ModuleKind.NodeNext, target: ts.ScriptTarget.ES2023 };
  const host = ts.createCompilerHost(options);
  host.readFile = (file) => (file.startsWith(sources) ? edit(ts.sys.readFile(file)) : ts.sys.readFile(file));
  const program = ts.createProgram(files, options, host);
  const surface = new Surface(program, sources);
  surface.addExports(Object.keys(exports).map((entry, i) => [name + entry.slice(1), program.getSourceFile(files[i])]));
  return [...surface.facts].sort();
}

/** What breaks a program that was written against `released`: a lost fact, or a new demand on something released. */
export function breakingChanges(released, present) {
  const had = (start) => released.some((fact) => fact.startsWith(start));
  const isDemand = (fact) => {
    const [path] = fact.split(' ');
    if (fact.endsWith(' is required')) {
      const owner = path.slice(0, path.lastIndexOf('.'));
      return had(`${owner}.`);
    }
    return (fact.startsWith(`${path} gives `) || fact.endsWith(' is readonly')) && had(`${path} gives `);
  };
  const lost = released.filter((fact) => !present.includes(fact) && !/ (is \w+|gives undefined)$/.test(fact));
  const demands = present.filter((fact) => !released.includes(fact) && isDemand(fact));
  return [...lost.map((fact) => `no longer: ${fact}`), ...demands.map((fact) => `now: ${fact}`)];
}

if (realpathSync(process.argv[1]) === fileURLToPath(import.meta.url)) {
  process.stdout.write(`${surfaceOf(process.argv[2]).join('\n')}\n`);
}
