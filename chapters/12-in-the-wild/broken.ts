/** The rules that `--broken` can remove in chapter 12. */
import type { BrokenRules } from '../support/broken.ts'

export const broken: BrokenRules = {
  'no-version': {
    source: 'chapters/12-in-the-wild/hdfs.ts',
    edits: [
      [
        'await zk.setData(BREADCRUMB, me.name, { version })',
        'await zk.setData(BREADCRUMB, me.name)',
      ],
    ],
  },
  'no-check': {
    source: 'chapters/12-in-the-wild/kafka.ts',
    edits: [["        { op: 'check', path: '/controller_epoch', version },\n", '']],
  },
  'first-list': {
    source: 'chapters/12-in-the-wild/dubbo.ts',
    edits: [['if (!isFirst && !rules.watchesOn) return', 'return']],
  },
  'renamed-late': {
    source: 'chapters/12-in-the-wild/hbase.ts',
    edits: [
      ['    this.renameLog(dead)\n', ''],
      ['    this.files.split(dead)\n', '    this.files.split(dead)\n    this.renameLog(dead)\n'],
    ],
  },
}
