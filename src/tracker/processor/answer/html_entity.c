#include "tracker/processor/answer/html_entity.h"

#include <string.h>

/* Each row has the names of consecutive characters, with a semicolon for each character. The rows
 * are ASCII, the Latin, Greek and Cyrillic letters, and the usual punctuation. */
static const struct {
    uint32_t first;
    const char *names;
} rows[] = {
    {' ', "nbsp;"},
    {0x21, "excl;quot;num;dollar;percnt;amp;apos;lpar;rpar;ast;plus;comma;;period;sol;;;;;;;;;;;"
           "colon;semi;lt;equals;gt;quest;commat;"},
    {0x5b, "lsqb;bsol;rsqb;Hat;lowbar;grave;"},
    {0x7b, "lcub;vert;rcub;"},
    {0xa1,
     "iexcl;cent;pound;curren;yen;brvbar;sect;uml;copy;ordf;laquo;not;shy;reg;macr;deg;plusmn;"
     "sup2;sup3;acute;micro;para;middot;cedil;sup1;ordm;raquo;frac14;frac12;frac34;iquest;"
     "Agrave;Aacute;Acirc;Atilde;Auml;Aring;AElig;Ccedil;Egrave;Eacute;Ecirc;Euml;Igrave;"
     "Iacute;Icirc;Iuml;ETH;Ntilde;Ograve;Oacute;Ocirc;Otilde;Ouml;times;Oslash;Ugrave;Uacute;"
     "Ucirc;Uuml;Yacute;THORN;szlig;agrave;aacute;acirc;atilde;auml;aring;aelig;ccedil;egrave;"
     "eacute;ecirc;euml;igrave;iacute;icirc;iuml;eth;ntilde;ograve;oacute;ocirc;otilde;ouml;"
     "divide;oslash;ugrave;uacute;ucirc;uuml;yacute;thorn;yuml;"},
    {0x100,
     "Amacr;amacr;Abreve;abreve;Aogon;aogon;Cacute;cacute;Ccirc;ccirc;Cdot;cdot;Ccaron;ccaron;"
     "Dcaron;dcaron;Dstrok;dstrok;Emacr;emacr;;;Edot;edot;Eogon;eogon;Ecaron;ecaron;Gcirc;"
     "gcirc;Gbreve;gbreve;Gdot;gdot;Gcedil;;Hcirc;hcirc;Hstrok;hstrok;Itilde;itilde;Imacr;"
     "imacr;;;Iogon;iogon;Idot;imath;IJlig;ijlig;Jcirc;jcirc;Kcedil;kcedil;kgreen;Lacute;"
     "lacute;Lcedil;lcedil;Lcaron;lcaron;Lmidot;lmidot;Lstrok;lstrok;Nacute;nacute;Ncedil;"
     "ncedil;Ncaron;ncaron;napos;ENG;eng;Omacr;omacr;;;Odblac;odblac;OElig;oelig;Racute;"
     "racute;Rcedil;rcedil;Rcaron;rcaron;Sacute;sacute;Scirc;scirc;Scedil;scedil;Scaron;"
     "scaron;Tcedil;tcedil;Tcaron;tcaron;Tstrok;tstrok;Utilde;utilde;Umacr;umacr;Ubreve;"
     "ubreve;Uring;uring;Udblac;udblac;Uogon;uogon;Wcirc;wcirc;Ycirc;ycirc;Yuml;Zacute;zacute;"
     "Zdot;zdot;Zcaron;zcaron;"},
    {0x391,
     "Alpha;Beta;Gamma;Delta;Epsilon;Zeta;Eta;Theta;Iota;Kappa;Lambda;Mu;Nu;Xi;Omicron;Pi;Rho;"
     ";Sigma;Tau;Upsilon;Phi;Chi;Psi;Omega;;;;;;;;alpha;beta;gamma;delta;epsilon;zeta;eta;"
     "theta;iota;kappa;lambda;mu;nu;xi;omicron;pi;rho;sigmaf;sigma;tau;upsilon;phi;chi;psi;"
     "omega;"},
    {0x401,
     "IOcy;DJcy;GJcy;Jukcy;DScy;Iukcy;YIcy;Jsercy;LJcy;NJcy;TSHcy;KJcy;;Ubrcy;DZcy;Acy;Bcy;"
     "Vcy;Gcy;Dcy;IEcy;ZHcy;Zcy;Icy;Jcy;Kcy;Lcy;Mcy;Ncy;Ocy;Pcy;Rcy;Scy;Tcy;Ucy;Fcy;KHcy;TScy;"
     "CHcy;SHcy;SHCHcy;HARDcy;Ycy;SOFTcy;Ecy;YUcy;YAcy;acy;bcy;vcy;gcy;dcy;iecy;zhcy;zcy;icy;"
     "jcy;kcy;lcy;mcy;ncy;ocy;pcy;rcy;scy;tcy;ucy;fcy;khcy;tscy;chcy;shcy;shchcy;hardcy;ycy;"
     "softcy;ecy;yucy;yacy;;iocy;djcy;gjcy;jukcy;dscy;iukcy;yicy;jsercy;ljcy;njcy;tshcy;kjcy;;"
     "ubrcy;dzcy;"},
    {0x2010, "dash;;;ndash;mdash;horbar;Vert;;lsquo;rsquo;sbquo;;ldquo;rdquo;bdquo;;dagger;Dagger;"
             "bull;;;nldr;hellip;"},
    {0x20ac, "euro;"},
    {0x2122, "trade;"},
};

uint32_t html_entity_find(const char *name, size_t len)
{
    for (size_t row = 0; row < sizeof(rows) / sizeof(*rows); row++) {
        uint32_t code = rows[row].first;

        for (const char *at = rows[row].names; *at; at = strchr(at, ';') + 1, code++)
            if (strncmp(at, name, len) == 0 && at[len] == ';')
                return code;
    }
    return 0;
}
