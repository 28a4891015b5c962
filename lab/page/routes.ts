/**
 * The paths of messages on the stage. Labels are wide and a phone is narrow, so a message takes the
 * flattest arc that avoids the servers.
 */

export interface Point {
  readonly x: number
  readonly y: number
}

/** What a label must not cover: a server, what is written below it, or a client. */
export interface Body extends Point {
  readonly host: string
  /** Half its width and half its height, in px. */
  readonly across: number
  readonly up: number
}

/** A label, in px. */
interface Size {
  readonly width: number
  readonly height: number
}

/** The centre of a label after a part of its path, from 0 to 1. */
export type Route = (part: number) => Point

/** The distance between a link and the messages on it, in px. */
const LANE = 14
/** The bends to try, in px from the straight line. The first with the least overlap wins. */
const ARCS = [0, 12, -12, 24, -24, 36, -36, 48, -48, 60, -60, 75, -75, 90, -90]
/** The least distance between a label and a server in px, and the number of points to test. */
const [GAP, STEPS] = [3, 24]

/** The path of a label from one host to another. */
export function routeOf(
  from: string,
  to: string,
  label: Size,
  bodies: readonly Body[],
  width: number,
): Route {
  const [own, others] = [from, to].map((host) => bodies.filter((body) => body.host === host)) as [
    Body[],
    Body[],
  ]
  const [start, goal] = [own[0] as Body, others[0] as Body]
  let [best, least]: [Route, number] = [arc(start, goal, 0, label, width), Number.POSITIVE_INFINITY]
  for (const bend of ARCS) {
    const whole = arc(start, goal, bend, label, width)
    const [begin, end] = clearOf(whole, own, others, label)
    const route: Route = (part) => whole(begin + part * (end - begin))
    let covered = end - begin < 0.1 ? 20 : 0
    for (let step = 0; step <= STEPS; step++)
      covered += coverage(route(step / STEPS), label, bodies)
    const cost = covered + Math.abs(bend) / 1000
    if (cost < least) [best, least] = [route, cost]
    if (covered === 0) break
  }
  return best
}

/** Each direction has its own side of the line, and no label leaves the stage. */
function arc(from: Point, to: Point, bend: number, label: Size, width: number): Route {
  const [dx, dy] = [to.x - from.x, to.y - from.y]
  const length = Math.hypot(dx, dy) || 1
  const edge = Math.min(label.width, width) / 2
  return (part) => {
    const aside = LANE + bend * 4 * part * (1 - part)
    const x = from.x + dx * part - (dy / length) * aside
    return {
      x: Math.min(width - edge, Math.max(edge, x)),
      y: from.y + dy * part + (dx / length) * aside,
    }
  }
}

/** The part of a path on which the label covers neither the sender nor the receiver. */
function clearOf(
  route: Route,
  from: readonly Body[],
  to: readonly Body[],
  label: Size,
): [number, number] {
  let [begin, end] = [0, 1]
  while (begin < 0.5 && coverage(route(begin), label, from) > 0) begin += 0.02
  while (end > 0.5 && coverage(route(end), label, to) > 0) end -= 0.02
  return [begin, end]
}

/** How much a label covers; 0: nothing, 1: all of one body. */
function coverage({ x, y }: Point, { width, height }: Size, bodies: readonly Body[]): number {
  let sum = 0
  for (const body of bodies) {
    const across = body.across + width / 2 + GAP - Math.abs(x - body.x)
    const up = body.up + height / 2 + GAP - Math.abs(y - body.y)
    if (across > 0 && up > 0)
      sum += Math.min(1, across / (2 * body.across)) * Math.min(1, up / (2 * body.up))
  }
  return sum
}
