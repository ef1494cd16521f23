<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<w:document xmlns:w="http://schemas.openxmlformats.org/wordprocessingml/2006/main"><w:body>
<w:p><w:pPr><w:pStyle w:val="Heading1"/><w:spacing w:before="240" w:after="120"/><w:outlineLvl w:val="0"/></w:pPr><w:r><w:rPr><w:b/><w:sz w:val="36"/></w:rPr><w:t>Renewal of the chilled haulage contract</w:t></w:r></w:p>
<w:p><w:pPr><w:spacing w:after="120"/></w:pPr><w:r><w:t>To: Helen Prescott, Operations Director</w:t></w:r></w:p>
<w:p><w:pPr><w:spacing w:after="120"/></w:pPr><w:r><w:t>From: Tomas Reyes</w:t></w:r></w:p>
<w:p><w:pPr><w:pStyle w:val="Heading2"/><w:spacing w:before="240" w:after="120"/><w:outlineLvl w:val="1"/></w:pPr><w:r><w:rPr><w:b/><w:sz w:val="28"/></w:rPr><w:t>Recommendation</w:t></w:r></w:p>
<w:p><w:pPr><w:spacing w:after="120"/></w:pPr><w:r><w:t>Brightwater Dairy Ltd should renew with Kestrelmoor Haulage Ltd for two years. A new tender might save 3%, but one week of missed collections would cost more than that.</w:t></w:r>
<w:del w:id="1" w:author="Helen Prescott"><w:r><w:delText xml:space="preserve"> We would accept up to £430,000.</w:delText></w:r></w:del></w:p>
<w:tbl><w:tblPr><w:tblW w:w="9000" w:type="dxa"/></w:tblPr><w:tblGrid><w:gridCol w:w="3000"/><w:gridCol w:w="3000"/><w:gridCol w:w="3000"/></w:tblGrid>
<w:tr><w:tc><w:p><w:r><w:t>Option</w:t></w:r></w:p></w:tc><w:tc><w:p><w:r><w:t>Annual cost</w:t></w:r></w:p></w:tc><w:tc><w:p><w:r><w:t>On-time deliveries</w:t></w:r></w:p></w:tc></w:tr>
<w:tr><w:tc><w:p><w:r><w:t>Renew for two years</w:t></w:r></w:p></w:tc><w:tc><w:p><w:r><w:t>£412,000</w:t></w:r></w:p></w:tc><w:tc><w:p><w:r><w:t>97%</w:t></w:r></w:p></w:tc></w:tr>
<w:tr><w:tc><w:p><w:r><w:t>Tender again</w:t></w:r></w:p></w:tc><w:tc><w:p><w:r><w:t>£398,000</w:t></w:r></w:p></w:tc><w:tc><w:p><w:r><w:t>Unknown</w:t></w:r></w:p></w:tc></w:tr>
<w:tr><w:tc><w:p><w:r><w:t>Run our own fleet</w:t></w:r></w:p></w:tc><w:tc><w:p><w:r><w:t>£466,000</w:t></w:r></w:p></w:tc><w:tc><w:p><w:r><w:t>95%</w:t></w:r></w:p></w:tc></w:tr>
</w:tbl>
<w:p><w:pPr><w:pStyle w:val="Heading2"/><w:spacing w:before="240" w:after="120"/><w:outlineLvl w:val="1"/></w:pPr><w:r><w:rPr><w:b/><w:sz w:val="28"/></w:rPr><w:t>Next steps</w:t></w:r></w:p>
<w:p><w:pPr><w:spacing w:after="120"/></w:pPr><w:r><w:t>Ms. Prescott confirms the terms with their account manager, Mr. Daniel Okoro (daniel.okoro@kestrelmoor-haulage.co.uk, +44 20 7946 0321), by the end of the month.</w:t></w:r></w:p>
<w:p><w:pPr><w:spacing w:after="120"/></w:pPr><w:r><w:t>Finance then pays the deposit of £20,000 to IBAN GB33 BUKB 2020 1555 5555 55.</w:t></w:r></w:p>
</w:body></w:document>
